// Files that are being written, under names of their own until they are whole. Threads may still be at it when the
// process ends: then nobody shall find a part.

import Synchronization

#if canImport(Darwin)
  import Darwin
#elseif canImport(Musl)
  import Musl
#else
  import Glibc
#endif

/// The files that are not whole yet.
package enum PartialFiles {
  private struct State {
    var paths: Set<String> = []
    var isOver = false
  }

  private static let state = Mutex(State())
  private static let watchesTheEnd: Bool = atexit { PartialFiles.removeAll() } == 0

  /// Opens a new file to write to; -1 if that fails, with the reason in `errno`.
  package static func open(_ path: String) -> Int32 {
    _ = watchesTheEnd
    let (file, reason) = state.withLock { state -> (Int32, Int32) in
      guard !state.isOver else { return (-1, ECANCELED) }
      let file = make(path)
      if file >= 0 { state.paths.insert(path) }
      return (file, errno)
    }
    errno = reason
    return file
  }

  private static func make(_ path: String) -> Int32 {
    #if canImport(Darwin)
      return Darwin.open(path, O_WRONLY | O_CREAT | O_TRUNC, 0o666)
    #elseif canImport(Musl)
      return Musl.open(path, O_WRONLY | O_CREAT | O_TRUNC, 0o666)
    #else
      return Glibc.open(path, O_WRONLY | O_CREAT | O_TRUNC, 0o666)
    #endif
  }

  /// Gives a whole file its own name; nil, or the reason why that fails: then it is gone.
  package static func finish(_ path: String, as place: String) -> Int32? {
    state.withLock { state in
      state.paths.remove(path)
      guard rename(path, place) != 0 else { return nil }
      let reason = errno
      unlink(path)
      return reason
    }
  }

  /// Removes a file that will not be whole.
  package static func remove(_ path: String) {
    state.withLock { state in
      state.paths.remove(path)
      _ = unlink(path)
    }
  }

  /// Removes all of them, for good: the process ends. Called by `exit`; whoever ends it without that must do so.
  package static func removeAll() {
    state.withLock { state in
      state.isOver = true
      for path in state.paths { unlink(path) }
      state.paths = []
    }
  }
}
