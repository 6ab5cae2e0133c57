// Lets the testbed's tests run with and without the package trait SQL.

/// Whether this build has the workload of a scenario's text.
package func canRun(_ scenario: String) -> Bool {
  #if SQL
    true
  #else
    !scenario.contains("kind: sql")
  #endif
}
