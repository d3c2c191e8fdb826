internal import CLinux
internal import Glibc
package import Vocabulary

/// A cgroup owned by this process, under which each run gets its own.
package struct CgroupRoot: Equatable, Sendable {
    /// Whether other processes share the cgroup that this process was started in.
    package enum Occupancy: Sendable {
        /// Other programs may share it now or later, so the kernel allows no limits below it.
        case shared
        /// This process is alone in it, and moves into a child cgroup so that runs can have limits.
        case alone
    }

    package let path: String
    /// The cgroup that this process was started in.
    private let own: String
    /// The cgroup that this process is in now: `own`, or a child of it with ``Occupancy/alone``.
    private let home: String
    /// Whether the runs' cgroups can limit memory.
    package let hasMemory: Bool
    /// Whether the runs' cgroups can limit the number of processes.
    package let hasProcesses: Bool

    /// Creates the parent cgroup for runs as `name` under this process's own, and tests it.
    ///
    /// Under systemd this needs `Delegate=yes` in the unit, since systemd otherwise owns the tree.
    ///
    /// - Throws: ``SystemError`` saying what is missing, in which case runs get no cgroups.
    package init(named name: String, _ occupancy: Occupancy = .shared) throws(SystemError) {
        let mounts = try FileStore.read("/proc/self/mountinfo", limit: 4 << 20)
        let groups = try FileStore.read("/proc/self/cgroup", limit: 1 << 20)
        guard
            let own = Self.ownGroup(
                mounts: String(decoding: mounts, as: UTF8.self),
                groups: String(decoding: groups, as: UTF8.self)
            )
        else { throw SystemError(code: ENOENT, while: "find a cgroup2 file system") }
        guard !ServiceManager.isPresent || Self.isDelegated(own) else {
            throw SystemError(code: EPERM, while: "use cgroup \(own) without Delegate=yes")
        }
        self.own = own
        home = occupancy == .alone ? try Self.vacate(own) : own
        path = own == "/" ? "/" + name : "\(own)/\(name)"
        try Self.prepare(path, below: own)
        let enabled = FileStore.kernelText(path + "/cgroup.subtree_control", limit: 4_096)
            .split(whereSeparator: \.isWhitespace)
        hasMemory = enabled.contains("memory")
        hasProcesses = enabled.contains("pids")
        let probe = try makeFolder(named: "trial-\(getpid())")
        defer { probe.remove() }
        try Self.checkCanSpawn(in: probe)
    }

    /// Moves this process into a child cgroup of `own`, and returns that cgroup's path.
    private static func vacate(_ own: String) throws(SystemError) -> String {
        let home = own + "/runner"
        try FileStore.makeFolder(home, mode: 0o755)
        try CgroupFolder(path: home).set("cgroup.procs", to: "\(getpid())")
        if try FileStore.read(own + "/cgroup.procs").isEmpty { enableControllers(below: own) }
        return home
    }

    private static func enableControllers(below folder: String) {
        let group = CgroupFolder(path: folder)
        bestEffort { try group.set("cgroup.subtree_control", to: "+memory") }
        bestEffort { try group.set("cgroup.subtree_control", to: "+pids") }
    }

    /// Whether this process's cgroup has any other process, such as one left behind by a run.
    package var hasLeftovers: Bool { CgroupFolder(path: home).processIDs.count > 1 }

    /// Creates the parent cgroup for runs, and enables the available controllers.
    ///
    /// No controller may be enabled below a non-root cgroup that has processes of its own. The
    /// kernel refuses some, and others make the subtree threaded, so that it accepts no process.
    ///
    /// - SeeAlso: <https://docs.kernel.org/admin-guide/cgroup-v2.html>, "Threads" and "No Internal
    ///   Process Constraint".
    private static func prepare(_ path: String, below own: String) throws(SystemError) {
        try FileStore.makeFolder(path, mode: 0o755)
        let isRoot = unsafe access(own + "/cgroup.type", F_OK) != 0  // Only the root lacks it.
        if !isRoot, FileStore.kernelText(path + "/cgroup.type").hasPrefix("domain invalid") {
            // The subtree is threaded: releases up to 0.1.0 caused that, and it outlives them.
            bestEffort { try CgroupFolder(path: own).set("cgroup.subtree_control", to: "-pids") }
        }
        for folder in isRoot ? [own, path] : [path] { enableControllers(below: folder) }
    }

    /// Checks that a process can be started in `group`, which write access alone does not prove.
    private static func checkCanSpawn(in group: CgroupFolder) throws(SystemError) {
        var command = ChildCommand(program: "/bin/true")
        command.cgroup = group
        do throws(SpawnError) {
            let child = try SpawnedChild(command)
            for descriptor in [child.output, child.errors, child.exitDescriptor] {
                close(descriptor)
            }
            ChildReaper.wait(for: child.processID)
        } catch {
            // Other spawn errors say nothing about cgroups.
            if case .cgroupRefused(_, let cause) = error { throw cause }
        }
    }

    /// Like ``init(named:_:)``, but with a name that is unique to `folder`.
    ///
    /// Anything already in the cgroup therefore comes from an earlier process with the same folder.
    package init(
        named name: String,
        of folder: String,
        _ occupancy: Occupancy = .shared
    ) throws(SystemError) {
        let path = FileStore.realPath(folder) ?? folder
        try self.init(named: "\(name)-\(String(ProcessMarker(path).number, radix: 36))", occupancy)
    }

    /// Removes the parent cgroup for runs, unless a run is left in it.
    package func remove() {
        unsafe rmdir(path)
    }

    /// Creates or reuses a run's cgroup, and sets the limits that cgroups can enforce.
    ///
    /// The parent cgroup is recreated if it is gone: when a unit's main process exits, systemd
    /// removes the unit's empty child cgroups, even while the runner is still alive.
    ///
    /// - Throws: ``SystemError`` naming the file that could not be created or written.
    package func makeFolder(
        named name: String,
        limits: TaskLimits = TaskLimits()
    ) throws(SystemError) -> CgroupFolder {
        let folder = CgroupFolder(path: "\(path)/\(name)")
        if unsafe mkdir(folder.path, 0o755) != 0, errno != EEXIST {
            guard errno == ENOENT else { throw .last(while: "create the cgroup \(folder.path)") }
            try Self.prepare(path, below: own)
            guard unsafe mkdir(folder.path, 0o755) == 0 || errno == EEXIST else {
                throw .last(while: "create the cgroup \(folder.path)")
            }
        }
        do throws(SystemError) {
            if hasMemory, let memory = limits.memory {
                try folder.set("memory.max", to: "\(memory)")
                // When memory runs out, kill the whole task, since a partly killed one is useless.
                // Linux 4.18 lacks this file, and kills only the largest process.
                do throws(SystemError) { try folder.set("memory.oom.group", to: "1") } catch {
                    guard error.code == ENOENT else { throw error }
                }
                // This file is missing on hosts without swap.
                bestEffort { try folder.set("memory.swap.max", to: "0") }
            }
            if hasProcesses, let processes = limits.processes {
                try folder.set("pids.max", to: "\(processes)")
            }
        } catch {
            folder.remove()
            throw error
        }
        return folder
    }

    /// Removes `folder` after moving its processes to this process's cgroup, free of limits.
    package func release(_ folder: CgroupFolder) {
        // Processes forked meanwhile are caught by the next iteration.
        for _ in 0..<100 {
            let members = folder.processIDs
            guard !members.isEmpty else { break }
            for member in members { bestEffort { try CgroupFolder(path: home).adopt(member) } }
        }
        folder.remove()
    }

    /// Returns the limits that cgroups cannot enforce here, which must be set per process.
    package func perProcessLimits(_ limits: TaskLimits) -> TaskLimits {
        var rest = limits
        if hasMemory { rest.memory = nil }
        if hasProcesses { rest.processes = nil }
        return rest
    }

    /// The groups of earlier runs that are still there.
    package var folders: [(name: String, folder: CgroupFolder)] {
        FileStore.folders(in: path).sorted().map { ($0, CgroupFolder(path: "\(path)/\($0)")) }
    }

    /// Finds the path of a process's cgroup from its `mountinfo` and `cgroup` files; proc(5).
    package static func ownGroup(mounts: String, groups: String) -> String? {
        // The cgroup2 line is `0::PATH`. In `mountinfo`, the file system type follows " - ".
        let own = groups.split(separator: "\n").first { $0.hasPrefix("0::/") }?.dropFirst(3)
        guard let own else { return nil }
        for line in mounts.split(separator: "\n") {
            let halves = line.split(separator: " - ", maxSplits: 1, omittingEmptySubsequences: true)
            let fields = halves[0].split(separator: " ")
            guard halves.count == 2, halves[1].hasPrefix("cgroup2 "), fields.count > 4 else {
                continue
            }
            // Field 3 is the mounted subtree (a container may see only a part); 4 is its location.
            let root = fields[3] == "/" ? "" : fields[3]
            guard own == root || own.hasPrefix(root + "/") else { continue }
            let rest = own.dropFirst(root.count)
            return rest == "/" ? String(fields[4]) : String(fields[4]) + rest
        }
        return nil
    }

    /// Whether systemd has marked the cgroup as delegated.
    private static func isDelegated(_ path: String) -> Bool {
        ["trusted.delegate", "user.delegate"].contains { name in
            var value: UInt8 = 0
            return unsafe getxattr(path, name, &value, 1) == 1 && value == UInt8(ascii: "1")
        }
    }
}
