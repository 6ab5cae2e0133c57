// Every example in the `--help` of every command runs, outside the checkout, and exits with 0.

import Foundation
import TestSupport
import Testing

/// The help of one command, with each paragraph on one line.
struct HelpPage {
  /// The words after `splitbrain`. Empty for the tool itself.
  let command: [String]
  let lines: [String]

  /// The help of the tool and of all its subcommands.
  static let all = pages(of: "$tool")

  /// Returns the help of a program and of its subcommands. The shell expands the program's path.
  static func pages(of program: String, below command: [String] = []) -> [HelpPage] {
    let line = "COLUMNS=10000 \"\(program)\" help \(command.joined(separator: " "))"
    let lines = ((try? Tool.shell(line).output) ?? "").components(separatedBy: "\n")
    let subcommands = lines.drop { !$0.hasSuffix("SUBCOMMANDS:") }
      .prefix { !$0.hasPrefix("  See ") }.filter { $0.hasPrefix("  ") && !$0.hasPrefix("   ") }
      .map { String($0.split(separator: " ")[0]) }
    return [HelpPage(command: command, lines: lines)]
      + subcommands.flatMap { pages(of: program, below: command + [$0]) }
  }

  var examples: [String] {
    lines.map { $0.trimmingCharacters(in: .whitespaces) }.filter { $0.hasPrefix("splitbrain ") }
  }
}

@Suite struct HelpExampleTests {
  /// A small sample leaves out the failure matrix, which takes half a minute. Other tests check these decisions.
  static let smallerDecision = SampleSize.of(
    quick: "--set workload.rate=20/s --set 'failures=[]' --set 'requirements={p99: 1s}'",
    full: "--set workload.rate=50/s")

  /// Defines `splitbrain` for the examples. It lowers the number of runs, which is possible because
  /// the last value of a repeated option wins. It stops a server once it has printed its address.
  private static let prelude = #"""
    splitbrain() {
      case " $* " in
        " serve "* | " play "*)
          rm -f serve.log
          "$tool" "$@" --port 0 > serve.log &
          server=$!
          until grep -qs http:// serve.log; do kill -0 $server || return 70; sleep 0.1; done
          kill $server
          wait $server
          [ $? = 143 ] ;;
        " audit "* | " explore usernames "* | " explore money.yaml "*) "$tool" "$@"; [ $? -le 1 ] ;;
        " decide decision.yaml "* | " decide scenarios/architectures/"*)
          "$tool" "$@" --seeds 1 --flip-seeds 0 \#(smallerDecision) ;;
        " decide "*) "$tool" "$@" --seeds 1 --flip-seeds 0 ;;
        " curve "*) "$tool" "$@" --seeds 1 --points 2 ;;
        " compare "*) "$tool" "$@" --seeds 1 ;;
        " why "*) "$tool" "$@" --seeds 2 --futures 2 ;;
        " shrink "*) "$tool" "$@" --runs 5 ;;
        " explore "*" --walks "*) "$tool" "$@" --programs 2 ;;
        " sweep "* | *" --seeds "*) "$tool" "$@" --seeds 2 ;;
        " run scenario.yaml "*) "$tool" "$@" --format json; [ $? -le 1 ] ;;
        *) "$tool" "$@" ;;
      esac
    }
    """#

  /// Returns the command that creates an input file, for examples that assume it exists.
  private static func setup(for file: String) -> String? {
    if ["scenario.yaml", "my.yaml"].contains(file) {
      return "splitbrain init \(file) --template starter"
    }
    if file == "plan.json" {
      let plan = "Tests/ImportingTests/Plans/aurora-global-accelerator.json"
      return "cp '\(Repository.root.path)/\(plan)' plan.json"
    }
    if file == "schema.sql" {
      return "cp '\(Repository.root.path)/scenarios/sql/shop.sql' schema.sql"
    }
    if file == "0042.sql" { return "echo 'CREATE VIEW v AS SELECT 1' > \(file)" }
    let isResults = file.hasSuffix(".db") && !file.contains("*")
    return isResults ? "splitbrain sweep quickstart --out \(file)" : nil
  }

  @Test func examplesAreFound() {
    #expect(HelpPage.all.contains { $0.command == ["import", "terraform"] })
    #expect(HelpPage.all.count { !$0.examples.isEmpty } >= 20)
  }

  @Test(arguments: SampleSize.cases(oneIn: 24, optimizedOneIn: 2, of: HelpPage.all.map(\.command)))
  func examplesRun(command: [String]) throws {
    let folder = URL(fileURLWithPath: Scratch.path())
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    for example in try #require(HelpPage.all.first { $0.command == command }).examples {
      let words = example.split(separator: " ").map(String.init)
      let outputs = zip(words, words.dropFirst()).filter { $0.0 == "--out" }.map(\.1)
      let inputs = words.filter {
        words[1] == "init" ? $0.hasSuffix(".sql") : !outputs.contains($0)
      }
      let setup = inputs.compactMap { file in
        Self.setup(for: file).map { "[ -e \(file) ] || \($0)" }
      }
      let script = ([Self.prelude] + setup + [example]).joined(separator: "\n")
      let result = try Tool.shell(script, in: folder)
      #expect(result.status == 0, "\(example)\n\(result.errors)")
    }
  }
}
