// Types that concern regions and that nobody reads are named; the same types without a second region are not.

import Testing

@testable import Importing

@Suite("Types that are not read")
struct UnreadTypeTests {
  @Test(
    "what decides about regions and is not read is said",
    arguments: [
      ("aws_dsql_cluster", "{}", "Aurora DSQL"),
      (
        "aws_keyspaces_keyspace",
        "{\"replication_specification\": [{\"replication_strategy\": \"MULTI_REGION\"}]}",
        "Amazon Keyspaces across regions"
      ),
      ("aws_memorydb_multi_region_cluster", "{}", "MemoryDB Multi-Region"),
      ("cloudflare_load_balancer", "{}", "Cloudflare Load Balancing"),
      ("ns1_record", "{}", "NS1 records"),
      (
        "google_alloydb_cluster", "{\"cluster_type\": \"SECONDARY\"}",
        "AlloyDB, a secondary cluster"
      ),
      (
        "aws_cloudfront_distribution", "{\"origin_group\": [{\"origin_id\": \"g\"}]}",
        "CloudFront with origin groups"
      ),
      ("aws_s3control_multi_region_access_point", "{}", "S3 Multi-Region Access Points"),
    ])
  func isSaid(type: String, values: String, product: String) throws {
    let bucket = Made("aws_instance.a")
    let result = try imported(plan([bucket, Made("\(type).x", values)]))
    #expect(
      result.hasRemark(
        "not mapped: \(type).x: \(product) is not supported, so its cross-region behavior"),
      "\(result.remarks)")
    #expect(
      !result.scenario.contains(
        "Ignored (no known effect on replication or routing between regions):\n#   - \(type)"
      ))
  }

  @Test("one region of the same type is no matter") func oneRegion() throws {
    let result = try imported(
      plan([
        Made("aws_instance.a"), Made("aws_keyspaces_keyspace.k"),
        Made("aws_cloudfront_distribution.d", "{\"origin_group\": []}"),
      ]))
    #expect(!result.hasRemark("is not supported"), "\(result.remarks)")
  }

  @Test("a plan of nothing else says what it has") func nothingElse() {
    #expect {
      _ = try imported(plan([Made("ns1_record.x")], regions: [:]))
    } throws: { "\($0)".contains("NS1 records is not supported") }
  }

  @Test("no type is both read and not") func noneIsBoth() {
    let read = Set(Readers.types.map(\.name))
    #expect(UnreadType.all.filter { read.contains($0.name) }.map(\.name) == [])
  }
}
