// Converts a task's limits to kernel resource limits.

internal import CLinux
internal import Glibc
internal import Vocabulary

extension TaskLimits {
    /// Each limit that is set, with its name for messages.
    ///
    /// Memory uses RLIMIT_DATA rather than RLIMIT_AS, because many runtimes reserve a thousand
    /// times more address space than they use.
    var kernelLimits: [(name: String, limit: clinux_limit)] {
        var limits: [(name: String, limit: clinux_limit)] = []
        func add(_ name: String, _ resource: Int32, _ value: Int?, grace: UInt64 = 0) {
            guard let value = value.map(UInt64.init(clamping:)) else { return }
            limits.append((name, clinux_limit(resource: resource, value: value, grace: grace)))
        }
        // These are the RLIMIT_* numbers of <asm-generic/resource.h>, which Swift sees as an enum.
        add("memory", 2, memory)
        // The kernel sends SIGXCPU at the soft limit and KILL at the hard one.
        add("cpu", 0, cpuTime.map { Int($0.components.seconds) }, grace: 1)
        add("processes", 6, processes)
        add("files", 7, files)
        add("file_size", 1, fileSize)
        return limits
    }
}
