/// Limits on a task's processes; a `nil` field inherits the node's limit.
///
/// If the node can create cgroups, memory and processes are counted for the whole run. Otherwise
/// the memory limit applies to each process, and processes are counted per user, with root exempt;
/// see setrlimit(2).
package struct TaskLimits: Hashable, Sendable {
    /// The memory limit in bytes; without a cgroup it applies per process, as RLIMIT_DATA.
    package var memory: Int?
    /// Time on a CPU for each process, in whole seconds; KILL comes a second after the limit.
    package var cpuTime: Duration?
    package var processes: Int?
    /// Descriptors that one process may have open.
    package var files: Int?
    /// The size limit in bytes for any file that the task writes.
    package var fileSize: Int?

    package init() {}

    /// Returns the lower of this value's and `other`'s limit for each resource.
    package func within(_ other: Self) -> Self {
        func lower<Size: Comparable>(_ one: Size?, _ two: Size?) -> Size? {
            guard let one, let two else { return one ?? two }
            return min(one, two)
        }
        var result = Self()
        result.memory = lower(memory, other.memory)
        result.cpuTime = lower(cpuTime, other.cpuTime)
        result.processes = lower(processes, other.processes)
        result.files = lower(files, other.files)
        result.fileSize = lower(fileSize, other.fileSize)
        return result
    }
}
