// The files of scenarios/ and Assets/, so that an installed tool needs no checkout. The plugin in
// Plugins/EmbedFiles generates their contents.

/// Text files that are compiled into the tool.
package enum EmbeddedFiles {
  /// All files, sorted by their path from the root of the repository.
  package static let all: [(path: String, text: String)] = generatedContents()

  /// Returns the text of a file such as `scenarios/quickstart.yaml`.
  package static func text(of path: String) -> String? { all.first { $0.path == path }?.text }
}
