// Tables for spreadsheets (RFC 4180).

import Support

enum CSV {
  /// A line with its end.
  static func line(_ fields: [String]) -> String {
    fields.map(Escape.csv).joined(separator: ",") + "\n"
  }
}
