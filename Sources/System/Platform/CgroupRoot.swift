// Where this process may make cgroups, if it may.

internal import CLinux
internal import Glibc
package import Vocabulary

/// A group of this process's own below which each run gets one.
package struct CgroupRoot: Equatable, Sendable {
    /// Who else is in the group that this process was started in.
    package enum Company: Sendable {
        /// Other programs may be, or may come; the kernel allows no limits below such a group.
        case shared
        /// Nobody is: this process moves into a group below, so that runs can have limits.
        case alone
    }

    package let path: String
    /// The group that this process was started in.
    private let own: String
    /// The group that this process is in now.
    private let home: String
    /// Whether the kernel counts memory and processes for groups below.
    package let hasMemory: Bool
    package let hasProcesses: Bool

    /// Finds out whether groups can be made, by making one.
    ///
    /// Under systemd only where the unit says `Delegate=yes`: elsewhere the tree is systemd's.
    ///
    /// `name`: What the group for runs is called below this process's own.
    ///
    /// - Throws: ``SystemError`` saying what is missing; runs go without groups then.
    package init(named name: String, _ company: Company = .shared) throws(SystemError) {
        let mounts = try FileStore.read("/proc/self/mountinfo", limit: 4 << 20)
        let groups = try FileStore.read("/proc/self/cgroup", limit: 1 << 20)
        guard
            let own = Self.ownGroup(
                mounts: String(decoding: mounts, as: UTF8.self),
                groups: String(decoding: groups, as: UTF8.self)
            )
        else { throw SystemError(code: ENOENT, while: "find a cgroup2 file system") }
        guard !ServiceManager.isPresent || Self.isDelegated(own) else {
            throw SystemError(code: EPERM, while: "use \(own), which is not delegated")
        }
        self.own = own
        home = company == .alone ? try Self.vacate(own) : own
        path = own == "/" ? "/" + name : "\(own)/\(name)"
        try Self.prepare(path, below: own)
        let bytes = FileStore.kernelFile(path + "/cgroup.subtree_control", limit: 4_096) ?? []
        let enabled = String(decoding: bytes, as: UTF8.self).split { $0.isWhitespace }
        hasMemory = enabled.contains("memory")
        hasProcesses = enabled.contains("pids")
        let trial = try makeFolder(named: "trial-\(getpid())")
        defer { trial.remove() }
        try Self.startSomething(in: trial)
    }

    /// Moves this process into a group below `own`, and answers that group.
    private static func vacate(_ own: String) throws(SystemError) -> String {
        let home = own + "/runner"
        try FileStore.makeFolder(home, mode: 0o755)
        try CgroupFolder.write("\(getpid())", to: home + "/cgroup.procs")
        if try FileStore.read(own + "/cgroup.procs").isEmpty { enableControllers(below: own) }
        return home
    }

    private static func enableControllers(below folder: String) {
        for controller in ["memory", "pids"] {
            bestEffort {
                try CgroupFolder.write("+" + controller, to: folder + "/cgroup.subtree_control")
            }
        }
    }

    /// Whether runs have left processes behind that go on beside this one.
    package var hasLeftovers: Bool { CgroupFolder(path: home).processIDs.count > 1 }

    /// Makes the group for runs, with the controllers that it can have.
    ///
    /// Below a group that has processes itself none may be turned on, unless that is the root: the
    /// kernel refuses some, and with others makes the groups below groups of threads, which no
    /// process can be put into.
    ///
    /// - SeeAlso: <https://docs.kernel.org/admin-guide/cgroup-v2.html>, "Threads" and "No Internal
    ///   Process Constraint".
    private static func prepare(_ path: String, below own: String) throws(SystemError) {
        try FileStore.makeFolder(path, mode: 0o755)
        let isRoot = unsafe access(own + "/cgroup.type", F_OK) != 0
        if !isRoot, isForThreads(path) {
            // Releases up to 0.1.0 turned this on, and the group outlives them.
            bestEffort { try CgroupFolder.write("-pids", to: own + "/cgroup.subtree_control") }
        }
        for folder in isRoot ? [own, path] : [path] { enableControllers(below: folder) }
    }

    private static func isForThreads(_ path: String) -> Bool {
        let bytes = FileStore.kernelFile(path + "/cgroup.type", limit: 64) ?? []
        return String(decoding: bytes, as: UTF8.self).hasPrefix("domain invalid")
    }

    /// A group that no process can be started in is none, whoever may write to its files.
    private static func startSomething(in group: CgroupFolder) throws(SystemError) {
        var command = ChildCommand(program: "/bin/true")
        command.cgroup = group
        do throws(SpawnError) {
            let child = try SpawnedChild(command)
            for descriptor in [child.output, child.errors, child.pidfd] { close(descriptor) }
            var status: Int32 = 0
            while unsafe waitpid(child.processID, &status, 0) < 0, errno == EINTR {}
        } catch {
            // Other reasons say nothing of groups.
            if case .cgroupRefused(_, let cause) = error { throw cause }
        }
    }

    /// As ``init(named:_:)``, with a name that no other process has that uses another `folder`.
    ///
    /// So everything in it is of a former life of whoever uses the folder now.
    package init(
        named name: String,
        of folder: String,
        _ company: Company = .shared
    ) throws(SystemError) {
        let path = FileStore.realPath(folder) ?? folder
        try self.init(named: "\(name)-\(String(ProcessMark(path).number, radix: 36))", company)
    }

    /// Removes it, unless a run is left in it.
    package func remove() {
        unsafe rmdir(path)
    }

    /// Makes the group of a run, with the limits that groups know; one that is there is taken.
    ///
    /// The group for all runs is made again if it is gone: when a unit's main process has ended,
    /// systemd removes the empty groups below the unit's, also while the runner lives on.
    ///
    /// - Throws: ``SystemError`` naming the file that could not be made or written.
    package func makeFolder(
        named name: String,
        limits: TaskLimits = TaskLimits()
    ) throws(SystemError) -> CgroupFolder {
        let folder = CgroupFolder(path: "\(path)/\(name)")
        if unsafe mkdir(folder.path, 0o755) != 0, errno != EEXIST {
            guard errno == ENOENT else { throw .last(while: "make the cgroup \(folder.path)") }
            try Self.prepare(path, below: own)
            guard unsafe mkdir(folder.path, 0o755) == 0 || errno == EEXIST else {
                throw .last(while: "make the cgroup \(folder.path)")
            }
        }
        do throws(SystemError) {
            if hasMemory, let memory = limits.memory {
                try CgroupFolder.write("\(memory)", to: folder.path + "/memory.max")
                // Half a task is no task.
                try CgroupFolder.write("1", to: folder.path + "/memory.oom.group")
                // Absent where there is no swap.
                bestEffort { try CgroupFolder.write("0", to: folder.path + "/memory.swap.max") }
            }
            if hasProcesses, let processes = limits.processes {
                try CgroupFolder.write("\(processes)", to: folder.path + "/pids.max")
            }
        } catch {
            folder.remove()
            throw error
        }
        return folder
    }

    /// Has everything in `folder` go on in this process's own group, without limits, and removes
    /// it.
    package func letGo(_ folder: CgroupFolder) {
        // Who is being started meanwhile is met by the next turn.
        for _ in 0..<100 {
            let members = folder.processIDs
            guard !members.isEmpty else { break }
            for member in members {
                bestEffort { try CgroupFolder.write("\(member)", to: home + "/cgroup.procs") }
            }
        }
        folder.remove()
    }

    /// What of `limits` is left for each process to have.
    package func limitsOfProcesses(_ limits: TaskLimits) -> TaskLimits {
        var rest = limits
        if hasMemory { rest.memory = nil }
        if hasProcesses { rest.processes = nil }
        return rest
    }

    /// The groups of earlier runs that are still there.
    package var folders: [(name: String, folder: CgroupFolder)] {
        ProcessTable.folders(in: path).sorted().map { ($0, CgroupFolder(path: "\(path)/\($0)")) }
    }

    /// Where the group of the process is, from its `mountinfo` and its `cgroup`; proc(5).
    package static func ownGroup(mounts: String, groups: String) -> String? {
        let own = groups.split(separator: "\n").first { $0.hasPrefix("0::/") }?.dropFirst(3)
        guard let own else { return nil }
        for line in mounts.split(separator: "\n") {
            let halves = line.split(separator: " - ", maxSplits: 1, omittingEmptySubsequences: true)
            let fields = halves[0].split(separator: " ")
            guard halves.count == 2, halves[1].hasPrefix("cgroup2 "), fields.count > 4 else {
                continue
            }
            // A container may see only a part of the tree.
            let root = fields[3] == "/" ? "" : fields[3]
            guard own == root || own.hasPrefix(root + "/") else { continue }
            let rest = own.dropFirst(root.count)
            return rest == "/" ? String(fields[4]) : String(fields[4]) + rest
        }
        return nil
    }

    /// systemd marks what it has given away.
    private static func isDelegated(_ path: String) -> Bool {
        ["trusted.delegate", "user.delegate"].contains { name in
            var value: UInt8 = 0
            return unsafe getxattr(path, name, &value, 1) == 1 && value == UInt8(ascii: "1")
        }
    }
}
