internal import Synchronization
internal import Vocabulary

/// Whether the limits that a service manager or a container has set leave room for another task.
///
/// Near such a limit a task can still be started, but then fails to fork or is killed.
package enum CgroupHeadroom {
    private static let spareProcesses: Int64 = 4
    private static let spareBytes: Int64 = 16 << 20
    /// With this many times the spare amounts left, no limit is near.
    private static let ampleMargin: Int64 = 64
    /// Until this time the limits are not read again, because the last check found ample room.
    private static let ampleUntil = Mutex<MonotonicInstant?>(nil)

    /// Like ``shortage(below:margin:)``, but reads only ten times a second while no limit is near.
    package static func shortageBeforeStart() -> String? {
        let now = SystemClock.monotonic
        if let end = ampleUntil.withLock(\.self), now < end { return nil }
        guard shortage(margin: ampleMargin) == nil else { return shortage() }
        ampleUntil.withLock { $0 = now + .milliseconds(100) }
        return nil
    }

    /// Describes a limit that is all but reached; `nil` if there is none, or none can be read.
    ///
    /// `root` precedes the paths of `/proc` and `/sys`; `margin` multiplies what must be spare.
    package static func shortage(below root: String = "", margin: Int64 = 1) -> String? {
        for line in FileStore.kernelText(root + "/proc/self/cgroup").split(separator: "\n") {
            let fields = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
            // A line is `id:controller:path`; in cgroup version 2 the controller is empty.
            guard fields.count == 3, ["", "memory", "pids"].contains(fields[1]) else { continue }
            let (controller, steps) = (fields[1], fields[2].split(separator: "/"))
            let tree = root + "/sys/fs/cgroup/\(controller)"
            let isVersion1 = !controller.isEmpty
            for depth in (0...steps.count).reversed() {
                let folder = ([Substring(tree)] + steps.prefix(depth)).joined(separator: "/")
                let name = "/" + steps.prefix(depth).joined(separator: "/")
                if controller != "memory", let limit = reachedProcessLimit(in: folder, margin) {
                    return "the cgroup \(name) has reached its limit of \(limit) processes"
                }
                // A memory limit is a shortage only if no swap space is free.
                if controller != "pids",
                    let limit = reachedMemoryLimit(in: folder, margin, isVersion1: isVersion1),
                    number("SwapFree:", in: root + "/proc/meminfo") == 0
                {
                    return
                        "the cgroup \(name) has reached its limit of \(limit >> 20) MiB of memory"
                }
            }
        }
        return nil
    }

    private static func reachedProcessLimit(in folder: String, _ margin: Int64) -> Int64? {
        guard let limit = number(in: folder + "/pids.max"),
            let used = number(in: folder + "/pids.current")
        else { return nil }
        return limit - used < spareProcesses * margin ? limit : nil
    }

    /// Counts only the memory that the kernel cannot take back without swap.
    private static func reachedMemoryLimit(
        in folder: String,
        _ margin: Int64,
        isVersion1: Bool
    ) -> Int64? {
        let file = isVersion1 ? "/memory.limit_in_bytes" : "/memory.max"
        // The first version shows a huge number for no limit.
        guard let limit = number(in: folder + file), limit < 1 << 60 else { return nil }
        let keys = isVersion1 ? ["total_rss", "total_shmem"] : ["anon", "shmem"]
        let used = keys.compactMap { number($0, in: folder + "/memory.stat") }.reduce(0, +)
        return limit - used < min(spareBytes, limit / 16) * margin ? limit : nil
    }

    /// The number in the kernel's file at `path`, or the one that follows `key` there.
    private static func number(_ key: String? = nil, in path: String) -> Int64? {
        let words = FileStore.kernelText(path).split(whereSeparator: \.isWhitespace)
        guard let key else { return words.first.flatMap { Int64($0) } }
        return words.drop { $0 != key }.dropFirst().first.flatMap { Int64($0) }
    }
}
