// CSV has no types, so `1,000` and full-width digits are strings, which differ from the number 1000. A file that has one number in
// two spellings would get a false anomaly, or have one key checked as two.

/// The cells of a CSV file that are strings, but that a person reads as numbers.
struct NumberSpellings {
  /// Fields whose cells are compared with each other.
  private static let domains: [String: Int] = [
    "value": 0, "old": 0, "new": 0, "key": 1, "from": 1, "to": 1, "process": 2,
  ]

  /// By domain and plain spelling, the first such cell.
  private var unusual: [Int: [String: (cell: CSVRecords.Cell, field: String)]] = [:]

  var isEmpty: Bool { unusual.isEmpty }

  mutating func note(_ cell: CSVRecords.Cell, in field: String) {
    guard cell.bytes.contains(where: { $0 >= 0x80 || ", '".utf8.contains($0) }),
      let domain = Self.domains[field]
    else { return }
    for plain in Self.plainSpellings(of: cell.text) where unusual[domain]?[plain] == nil {
      unusual[domain, default: [:]][plain] = (cell, field)
    }
  }

  /// Throws if a cell, or an element of its list, is the plain spelling of a noted cell.
  func requireNoTwin(of cell: CSVRecords.Cell, in field: String, line: Int, _ scanner: ByteScanner)
    throws
  {
    guard let noted = Self.domains[field].flatMap({ unusual[$0] }) else { return }
    let text = cell.text
    let numbers = text.hasPrefix("[") ? text.split(whereSeparator: "[], ".contains) : [text[...]]
    for plain in numbers {
      guard let (other, name) = noted[String(plain)] else { continue }
      throw scanner.fail(
        at: other.offset,
        "`\(name)` is the text \"\(other.text)\", but line \(line) has the number \(plain); "
          + "write both with ASCII digits and no spaces or separators, or use JSON Lines if they differ"
      )
    }
  }

  /// What a text can mean as a number. `1,000` has two meanings.
  private static func plainSpellings(of text: String) -> [String] {
    var ascii = ""
    for scalar in text.unicodeScalars {
      let properties = scalar.properties
      switch scalar {
      case "-", "\u{2212}", "\u{FF0D}": ascii += "-"
      case ".", "\u{FF0E}": ascii += "."
      case ",": ascii += ","
      case "'", "\u{2019}": ascii += " "
      case _ where properties.isWhitespace: ascii += " "
      case _ where properties.generalCategory == .format: continue
      default:
        guard properties.numericType == .decimal, let digit = properties.numericValue else {
          return []
        }
        ascii += String(Int(digit))
      }
    }
    let groups = ascii.split(whereSeparator: ", ".contains)
    let hasThousands = groups.dropFirst().allSatisfy { $0.prefix { $0 != "." }.count == 3 }
    let candidates = (hasThousands ? [groups.joined()] : []) + [ascii.replacing(",", with: ".")]
    return candidates.filter { Double($0) != nil }
  }
}
