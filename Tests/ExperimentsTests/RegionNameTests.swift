// A cloud's region names select its latencies.

import ScenarioHarness
import Splitbrain
import Testing

@Suite struct RegionNameTests {
  /// The median one-way latencies from the first region to the others, in milliseconds.
  private func latencies(_ regions: String, _ network: String = "null") throws -> [Double] {
    let text: String = "regions: [\(regions)]\nstrategy: {kind: crdt}"
    let scenario: Scenario = try load(text, ["network=\(network)"])[0]
    return scenario.topology.ids.dropFirst().map {
      scenario.network.link(from: Region.ID(0), to: $0).latency.base.seconds * 1_000
    }
  }

  @Test(
    .slow,
    arguments: [
      ("aws", "us-east-1, eu-west-1, ap-southeast-1"), ("aws", "us-east-1a, us-east-1b, us-west-2"),
      ("gcp", "us-east4, europe-west1-b, asia-east1"), ("azure", "eastus, ukwest, japaneast"),
    ])
  func namesGiveTheRunOfThePreset(cloud: String, regions: String) throws {
    let text: String = "regions: [\(regions)]\nstrategy: {kind: raft}\nduration: 1s"
    #expect(try run(text).digest == run(text, ["network.preset=\(cloud)"]).digest)
    #expect(try run(text).digest != run(text, ["network.preset=none"]).digest)
  }

  @Test func statedLatenciesComeFirst() throws {
    let regions: String = "us-east-1, eu-west-1, ap-southeast-1"
    #expect(try latencies(regions, "{latency: 40ms}") == [40, 40])
    #expect(try latencies(regions, "{preset: none}") == [40, 40])
    let link: String = "{links: [{between: [us-east-1, eu-west-1], latency: 125ms}]}"
    #expect(try latencies(regions, link) == [125, latencies(regions, "{preset: aws}")[1]])
  }

  @Test func otherNamesLeaveTheKnownPairsMeasured() throws {
    let measured: [Double] = try latencies("us-east-1, ap-southeast-1", "{preset: aws}")
    #expect(try latencies("us-east-1, ap-southeast-1, basement") == measured + [40])
    #expect(try latencies("a, europe, dc-1") == [40, 40])
  }

  @Test func twoCloudsAreAsFarApartAsTheirSites() throws {
    // Both clouds have a region in Virginia, and one in Singapore, 15,500 km away.
    let (near, far) = (
      try latencies("us-east-1, eastus")[0], try latencies("us-east-1, southeastasia")[0]
    )
    #expect((1...5).contains(near) && (78...160).contains(far))
  }

  @Test func aPairWithoutAMeasurementIsNoError() throws {
    let table: LatencyTable = try #require(NetworkPreset.azure.table)
    for from in table.regions {
      for to in table.regions where from < to && table.roundTrip(from: from, to: to) == nil {
        #expect(try latencies("\(from), \(to)")[0] > 0)
      }
    }
  }

  @Test func everyRegionOfACloudIsRecognized() throws {
    for cloud in NetworkPreset.allCases {
      for region in cloud.table?.regions ?? [] {
        #expect(try load("regions: [\(region)]\nstrategy: {kind: crdt}")[0].network.preset == cloud)
      }
    }
  }
}
