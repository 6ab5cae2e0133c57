// The initial rows can contain passwords and tokens, and reports print scripts that pass such values as arguments. A printed
// script has a reference in place of each credential, and the reference is resolved when the script is read again.

import Histories
import Simulation
import Support
import Synchronization
import Workloads

extension UserDatabase {
  /// The texts in the initial rows of columns with names such as `password`.
  package var credentials: KnownCredentials {
    knownCredentials.withLock { known in
      if let known { return known }
      var texts: [String] = []
      for (table, rows) in zip(tables, rows) {
        for column in table.columns.indices where Credentials.isSecret(table.columns[column].name) {
          for row in rows { if case .text(let text) = row[column] { texts.append(text) } }
        }
      }
      let found: KnownCredentials = KnownCredentials(texts)
      known = found
      return found
    }
  }
}

extension SQLTransaction {
  /// Returns the arguments of a call for a printed script. Each credential gets a reference.
  package func namedArguments(_ values: [Datum]) -> [NamedCall.Argument] {
    zip(parameters, values).map { name, value in
      var argument: NamedCall.Argument = NamedCall.Argument(name: name, value: value)
      if case .text(let text) = value { argument.reference = credentials.reference(to: text) }
      return argument
    }
  }
}

extension NamedCall {
  /// Returns the call with each reference replaced by its credential.
  func resolving(_ credentials: KnownCredentials) -> NamedCall {
    var resolved: NamedCall = self
    for (index, argument) in arguments.enumerated() {
      guard case .text(let reference) = argument.value, let text = credentials.text(of: reference)
      else { continue }
      resolved.arguments[index] = Argument(name: argument.name, value: .text(text))
    }
    return resolved
  }
}
