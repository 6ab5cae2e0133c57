// The options by which `audit` and `init` read an application's log.

import ArgumentParser

struct LogOptions: ParsableArguments {
  @Option(
    help: ArgumentHelp(
      "A PostgreSQL statement log: stderr, csvlog or jsonlog, also from a cloud platform, Docker or syslog, also gzipped.",
      valueName: "file"),
    completion: .file())
  var log: String?
  @Option(
    help: ArgumentHelp(
      "The rows of the tables, before any log. Default: empty tables.", valueName: "file"
    ),
    completion: .file())
  var data: String?
  @Flag(help: "Keep the values of the log and the data out of every output.") var redact: Bool =
    false
}
