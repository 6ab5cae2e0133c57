// Two roles in which the tool starts itself, so that no server outlives it, even after `kill -9`.
//
// The janitor reads process ids from a pipe. The pipe closes when the tool ends for any reason, and the janitor then kills those
// processes and removes the temporary folder. A launcher writes its own id to the pipe, drops root's privileges and becomes a server.
// It holds the pipe open until then, so the janitor cannot miss a server that is just starting.

import Foundation

enum Janitor {
  static let name = "sb-janitor"
  static let launcherName = "sb-launcher"
  /// The launcher's descriptor of the pipe.
  static let pipeDescriptor: Int32 = 3

  /// Takes the role that the program's name says, if any, and then does not return.
  static func takeRole(_ arguments: [String]) {
    if arguments.first == name, arguments.count == 2 { watch(folder: arguments[1]) }
    if arguments.first == launcherName, arguments.count > 4, let user = uid_t(arguments[1]),
      let group = gid_t(arguments[2])
    {
      launch(Array(arguments[4...]), in: arguments[3], user: user, group: group)
    }
  }

  /// Each line of standard input is the id of a process that started, or the negative id of one that ended.
  private static func watch(folder: String) -> Never {
    for number in [SIGINT, SIGTERM, SIGHUP] { signal(number, SIG_IGN) }
    closeDescriptors()
    #if os(Linux)
      // Killing the tool by its name must not kill the janitor.
      try? name.write(toFile: "/proc/self/comm", atomically: false, encoding: .utf8)
    #endif
    var running: Set<pid_t> = []
    while let line = readLine() {
      guard let id = pid_t(line), abs(id) > 1 else { continue }
      if id > 0 { running.insert(id) } else { running.remove(-id) }
    }
    ProcessTree.awaitExit(of: running.flatMap(ProcessTree.end))
    for name in (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? [] {
      removeSharedMemory(of: "\(folder)/\(name)")
    }
    try? FileManager.default.removeItem(atPath: folder)
    exit(0)
  }

  /// A killed PostgreSQL server leaves a System V segment behind, and names it in line 7 of its lock file.
  static func removeSharedMemory(of dataFolder: String) {
    let text = (try? String(contentsOfFile: dataFolder + "/postmaster.pid", encoding: .utf8)) ?? ""
    let line = text.split(separator: "\n", omittingEmptySubsequences: false).dropFirst(6).first
    var (segment, folder) = (shmid_ds(), stat())
    guard let id = line?.split(separator: " ").last.flatMap({ Int32($0) }),
      shmctl(id, IPC_STAT, &segment) == 0, stat(dataFolder, &folder) == 0,
      segment.shm_nattch == 0, segment.shm_perm.uid == folder.st_uid
    else { return }
    shmctl(id, IPC_RMID, nil)
  }

  private static func launch(_ command: [String], in folder: String, user: uid_t, group: gid_t)
    -> Never
  {
    let line = "\(getpid())\n"
    guard write(pipeDescriptor, line, line.utf8.count) > 0 else { exit(126) }
    closeDescriptors()
    let isSwitched =
      user == geteuid() || setgroups(0, nil) == 0 && setgid(group) == 0 && setuid(user) == 0
    guard isSwitched, chdir(folder) == 0 else {
      perror("user \(user) cannot work in \(folder)")
      exit(126)
    }
    signal(SIGPIPE, SIG_DFL)
    execvp(command[0], command.map { strdup($0) } + [nil])
    let status: Int32 = errno == ENOENT ? 127 : 126
    perror("cannot run \(command[0]) as user ID \(user)")
    exit(status)
  }

  /// Closes everything but the standard streams. An inherited socket would keep a connection open.
  private static func closeDescriptors() {
    let names = (try? FileManager.default.contentsOfDirectory(atPath: "/dev/fd")) ?? []
    for descriptor in names.compactMap({ Int32($0) }) where descriptor > 2 { close(descriptor) }
  }
}
