// The functions of libpq that the tool uses. The library is loaded at run time, so that building needs neither it nor its headers.

import Foundation

/// A table of libpq's functions, named without their prefix `PQ`.
struct LibPQ: Sendable {
  typealias Handle = OpaquePointer?
  typealias Text = UnsafePointer<CChar>?
  typealias NoticeProcessor = @convention(c) (UnsafeMutableRawPointer?, Text) -> Void

  let connectStart: @convention(c) (Text) -> Handle
  let connectPoll: @convention(c) (Handle) -> Int32
  let finish: @convention(c) (Handle) -> Void
  let socket: @convention(c) (Handle) -> Int32
  let errorMessage: @convention(c) (Handle) -> Text
  let setNoticeProcessor: @convention(c) (Handle, NoticeProcessor, Handle) -> Handle
  let sendQuery: @convention(c) (Handle, Text) -> Int32
  let sendQueryParams:
    @convention(c) (Handle, Text, Int32, Handle, Handle, Handle, Handle, Int32) -> Int32
  let sendPrepare: @convention(c) (Handle, Text, Text, Int32, Handle) -> Int32
  let sendDescribePrepared: @convention(c) (Handle, Text) -> Int32
  let enterPipelineMode: @convention(c) (Handle) -> Int32
  let exitPipelineMode: @convention(c) (Handle) -> Int32
  let pipelineSync: @convention(c) (Handle) -> Int32
  let consumeInput: @convention(c) (Handle) -> Int32
  let isBusy: @convention(c) (Handle) -> Int32
  let getResult: @convention(c) (Handle) -> Handle
  let resultStatus: @convention(c) (Handle) -> Int32
  let resultErrorField: @convention(c) (Handle, Int32) -> Text
  let ntuples: @convention(c) (Handle) -> Int32
  let nfields: @convention(c) (Handle) -> Int32
  let fname: @convention(c) (Handle, Int32) -> Text
  let ftype: @convention(c) (Handle, Int32) -> UInt32
  let fmod: @convention(c) (Handle, Int32) -> Int32
  let getisnull: @convention(c) (Handle, Int32, Int32) -> Int32
  let getvalue: @convention(c) (Handle, Int32, Int32) -> Text
  let clear: @convention(c) (Handle) -> Void

  /// - Parameter prefix: The installation of the server, which is searched after the system's folders.
  init(prefix: String) throws {
    let paths = ["libpq.so.5", "libpq.5.dylib"].flatMap { [$0, "\(prefix)/lib/\($0)"] }
    let missing = LiveError.missing(
      "libpq 14 or later was not found; install it with `apt-get install libpq5` or `brew install libpq`"
    )
    let libraries = paths.lazy.compactMap { dlopen($0, RTLD_NOW) }
    guard let library = libraries.first(where: { dlsym($0, "PQpipelineSync") != nil }) else {
      throw missing
    }
    func load<Signature>(_ name: String) throws -> Signature {
      guard let symbol = dlsym(library, "PQ" + name) else { throw missing }
      return unsafeBitCast(symbol, to: Signature.self)
    }
    connectStart = try load("connectStart")
    connectPoll = try load("connectPoll")
    finish = try load("finish")
    socket = try load("socket")
    errorMessage = try load("errorMessage")
    setNoticeProcessor = try load("setNoticeProcessor")
    sendQuery = try load("sendQuery")
    sendQueryParams = try load("sendQueryParams")
    sendPrepare = try load("sendPrepare")
    sendDescribePrepared = try load("sendDescribePrepared")
    enterPipelineMode = try load("enterPipelineMode")
    exitPipelineMode = try load("exitPipelineMode")
    pipelineSync = try load("pipelineSync")
    consumeInput = try load("consumeInput")
    isBusy = try load("isBusy")
    getResult = try load("getResult")
    resultStatus = try load("resultStatus")
    resultErrorField = try load("resultErrorField")
    ntuples = try load("ntuples")
    nfields = try load("nfields")
    fname = try load("fname")
    ftype = try load("ftype")
    fmod = try load("fmod")
    getisnull = try load("getisnull")
    getvalue = try load("getvalue")
    clear = try load("clear")
  }
}
