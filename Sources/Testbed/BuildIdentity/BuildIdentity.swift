// Identifies the sources that this build was made from. The plugin in Plugins/HashSources generates the hash.

/// The identity of this build.
package enum BuildIdentity {
  /// Twelve hex digits of a SHA-256 over Package.swift and the source files in Sources/.
  package static var sourceHash: String { generatedSourceHash() }
}
