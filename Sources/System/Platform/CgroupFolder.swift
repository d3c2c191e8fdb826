internal import Glibc
internal import Vocabulary

/// A run's own cgroup (version 2), which its processes do not leave and which is killed as a whole.
///
/// Every process in it or its descendants belongs to the run.
///
/// - SeeAlso: <https://docs.kernel.org/admin-guide/cgroup-v2.html>
package struct CgroupFolder: Equatable, Sendable {
    package let path: String

    /// Refers to a cgroup that exists, or that ``CgroupRoot/makeFolder(named:limits:)`` creates.
    package init(path: String) {
        self.path = path
    }

    /// The last component of the cgroup's path.
    package var name: String {
        String(path[path.index(after: path.lastIndex(of: "/") ?? path.startIndex)...])
    }

    /// Whether the cgroup or a descendant has a live process.
    ///
    /// An unreadable cgroup, as when descriptors run out, counts as populated because nothing
    /// proves otherwise. A missing one counts as empty, since only an empty cgroup can be removed.
    package var isPopulated: Bool {
        if let count = number(of: "populated", in: "cgroup.events") { return count != 0 }
        return unsafe access(path, F_OK) == 0 || (errno != ENOENT && errno != ENOTDIR)
    }

    /// The number of the cgroup's processes that the OOM killer has killed.
    package var memoryKills: Int { number(of: "oom_kill", in: "memory.events") ?? 0 }

    /// Sends KILL to all processes at once, including those being forked.
    package func kill() {
        // `cgroup.kill` needs Linux 5.14. Otherwise signal each process; the caller repeats until
        // none is left.
        guard ifSuccessful({ try set("cgroup.kill", to: "1") }) == nil else { return }
        ProcessTree.signal(.kill, members)
    }

    /// The processes in the cgroup and its descendants.
    package var members: [ProcessEntry] { processIDs.compactMap(ProcessTable.entry(of:)) }

    /// Moves a process into the cgroup; it is not an error if the process has exited.
    package func adopt(_ processID: Int32) throws(SystemError) {
        do throws(SystemError) {
            try set("cgroup.procs", to: "\(processID)")
        } catch {
            guard error.code == ESRCH else { throw error }
        }
    }

    /// The ids of the processes in the cgroup and its descendants.
    package var processIDs: [Int32] {
        folders.flatMap { FileStore.kernelText($0 + "/cgroup.procs").split(separator: "\n") }
            .compactMap { Int32($0) }
    }

    /// Removes the cgroup and its descendants, except those that are not empty.
    package func remove() {
        // Try this first: child cgroups are rare, and looking for them lists fifty files.
        guard unsafe rmdir(path) != 0 else { return }
        for folder in folders.reversed() { unsafe rmdir(folder) }
    }

    /// The paths of the cgroup and its descendants, parents first; the search stops at a thousand.
    private var folders: [String] {
        var all = [path]
        var index = 0
        while index < all.count, all.count < 1_000 {
            let folder = all[index]
            all += FileStore.folders(in: folder).map { "\(folder)/\($0)" }
            index += 1
        }
        return all
    }

    /// The number after `key` in a file of lines such as `populated 1`.
    private func number(of key: String, in file: String) -> Int? {
        for line in FileStore.kernelText("\(path)/\(file)", limit: 65_536).split(separator: "\n") {
            let fields = line.split(separator: " ")
            if fields.count == 2, fields[0] == key { return Int(fields[1]) }
        }
        return nil
    }

    /// Writes to one of the cgroup's control files.
    func set(_ file: String, to text: String) throws(SystemError) {
        let path = "\(path)/\(file)"
        let descriptor = try Descriptor.open(path, O_WRONLY)
        defer { close(descriptor) }
        guard unsafe write(descriptor, text, text.utf8.count) == text.utf8.count else {
            throw .last(while: "write \(text) to \(path)")
        }
    }
}
