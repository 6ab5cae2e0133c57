// Starts this program again as a child process that ends when its parent ends, even after `kill -9`.
//
// The parent puts its process ID into the child's environment, and a thread of the child watches that process. The child's nodes end
// with the child, as `ChildProcess` describes.

import Foundation
import Histories

/// A second process of the running program.
package enum OwnProcess {
  private static let parentVariable: String = "SPLITBRAIN_PARENT"
  private static let pollSeconds: Double = 0.05

  /// Returns a process that has not started. Its program must call `endWithParent`.
  package static func make(arguments: [String]) -> Process {
    let process = Process()
    process.executableURL = URL(
      fileURLWithPath: Bundle.main.executablePath ?? CommandLine.arguments[0])
    process.arguments = arguments
    var environment: [String: String] = ProcessInfo.processInfo.environment
    environment[parentVariable] = "\(getpid())"
    process.environment = environment
    return process
  }

  /// Makes this process exit when the parent that its environment names has ended. Without such a parent, it does nothing.
  package static func endWithParent() {
    guard let text = ProcessInfo.processInfo.environment[parentVariable],
      let parent = pid_t(text), parent > 0
    else { return }
    // `kill` finds an ended process until it is reaped, so it only serves a descendant that has inherited the variable.
    let isChild: Bool = getppid() == parent
    Thread.detachNewThread {
      while isChild ? getppid() == parent : kill(parent, 0) == 0 || errno != ESRCH {
        Thread.sleep(forTimeInterval: pollSeconds)
      }
      PartialFiles.removeAll()
      _exit(128 + SIGHUP)
    }
  }
}
