// A scenario that stands for a managed database: a configuration of one of our strategies as its
// documentation describes it, with what the vendor states, where and when. It is a model of a documented
// design, not the vendor's code.

import Simulation

/// What a preset scenario models.
package struct Preset: Sendable, Hashable {
  package let product: String
  /// The vendor's stated guarantee, in the vendor's words or close to them.
  package let claim: String
  /// Where it is stated.
  package let source: String
  /// When it was read: "2026-11".
  package let date: String
  /// The product version whose recorded behavior the model was compared with.
  package let measured: String?

  /// How the model's rules are known.
  package var basis: String { measured.map { "measured against \($0)" } ?? "from documentation" }

  /// Reads `preset: {product: ..., claim: ..., source: ..., date: ...}`.
  init(_ options: inout Options) {
    product = options.text("product", default: nil, "the name of the managed database") ?? ""
    claim = options.text("claim", default: nil, "the guarantee that the vendor states") ?? ""
    source = options.text("source", default: nil, "the document that states the claim") ?? ""
    date =
      options.text("date", default: nil, "the date on which the source was read, such as 2026-11")
      ?? ""
    measured = options.text(
      "measured", default: nil,
      "the product version that the model was compared with; without it, the model is from documentation"
    )
    options.finish()
    let all = [("product", product), ("claim", claim), ("source", source), ("date", date)]
    for (name, value) in all where value.isEmpty {
      options.reject(name, "a preset needs \(name):")
    }
  }
}
