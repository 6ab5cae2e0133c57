// The query, the route and the request that a framework names in a comment.

import SQLSyntax

/// The comment of sqlc, sqlcommenter or Rails on a statement.
package final class QueryLabel: Sendable {
  /// Each list of keys gives a route if the comment has them all. The first that does is used.
  private static let routeKeys: [[String]] = [
    ["controller", "action"], ["job"], ["route"], ["controller"], ["action"],
  ]
  private static let requestKeys: [String] = [
    "request_id", "request-id", "requestid", "x_request_id", "x-request-id", "job_id", "jid",
    "correlation_id", "trace_id", "traceid",
  ]

  /// The route, or else the name of the query.
  let name: String?
  /// The name up to release 0.6.0, which plans and baselines have. Several routes can share it.
  let shortName: String?
  /// The action or the job that sent the statement.
  package let route: String?
  /// The ID of its request.
  package let request: String?

  private init?(_ tags: CommentTags) {
    let values: [String: String] = tags.written.mapValues(CommentTags.decoded)
    route = Self.route(in: values)
    name = route ?? values["name"]
    let shortValues: [String: String] = tags.written.compactMapValues { value in
      value.prefix { !",*".contains($0) }.split { " '".contains($0) }.first.map(CommentTags.decoded)
    }
    shortName = (Self.route(in: shortValues) ?? shortValues["name"]).map { String($0.prefix(60)) }
    // The second field of traceparent is the trace. The third differs from query to query, and zeros stand for no trace.
    let trace: Substring? = values["traceparent"]?.split(separator: "-").dropFirst().first
    request =
      Self.requestKeys.lazy.compactMap { values[$0] }.first
      ?? trace.flatMap { $0.allSatisfy { $0 == "0" } ? nil : String($0) }
    if name == nil, request == nil { return nil }
  }

  /// - Parameter tokens: The tokens of the text. Its comments are before the first or after the last.
  static func find(in source: [UInt8], around tokens: [Lexeme]) -> QueryLabel? {
    guard let first = tokens.first, let last = tokens.last(where: { $0.kind != .terminator }) else {
      return nil
    }
    let comments: [UInt8] = source[..<first.offset] + [10] + source[last.range.upperBound...]
    guard comments.count > 8 else { return nil }
    return QueryLabel(CommentTags(comments))
  }

  private static func route(in values: [String: String]) -> String? {
    routeKeys.first { $0.allSatisfy(values.keys.contains) }.map { keys in
      keys.compactMap { values[$0] }.joined(separator: "#")
    }
  }
}
