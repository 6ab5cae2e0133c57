// Annotations as GitHub Actions shows them beside the lines of a change ("Workflow commands for GitHub Actions", setting an error
// message). They go into the log like any other line.

import Support

/// Annotations as workflow commands.
package enum WorkflowCommands {
  package static func text(_ annotations: [Annotation]) -> String {
    annotations.map { annotation in
      let place = annotation.file.map {
        [
          ("file", $0), ("line", "\(annotation.mark.line)"), ("col", "\(annotation.mark.column)"),
        ]
      }
      let properties = ((place ?? []) + [("title", annotation.rule)])
        .map { "\($0)=\(Escape.annotation($1, isProperty: true))" }
      return "::\(annotation.level.rawValue) \(properties.joined(separator: ","))::"
        + Escape.annotation(annotation.message) + "\n"
    }.joined()
  }
}
