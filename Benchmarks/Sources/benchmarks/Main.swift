// `benchmarks [sql|engine|storage|end-to-end|sweep|cluster|function|realistic|read|check]...`: each with its baseline in the same run. All by default.

@main
enum Main {
  static func main() async throws {
    let chosen = CommandLine.arguments.dropFirst()
    func wants(_ name: String) -> Bool { chosen.isEmpty || chosen.contains(name) }
    // First, because it reports the peak memory of the process.
    if wants("sql") { try SQLCost.run() }
    if wants("engine") { WorkloadW.run() }
    if wants("storage") { try StorageCost.run() }
    if wants("end-to-end") { try EndToEnd.run() }
    if wants("sweep") { try SweepCost.run() }
    if wants("cluster") { try ClusterCost.run() }
    if wants("function") { try await FunctionCost.run() }
    if wants("realistic") { try await RealisticCost.run() }
    if wants("read") { try ReadCost.run() }
    if wants("check") { try CheckCost.run() }
  }
}
