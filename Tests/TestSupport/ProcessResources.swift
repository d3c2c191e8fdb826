// What this process could leak.

internal import Foundation
internal import Platform

/// The descriptors and children of this process, for tests that have a process of their own.
package enum ProcessResources {
    /// What the runtime's own event loops consist of; its threads open them whenever they start.
    private static let loopParts = ["eventpoll", "eventfd", "timerfd"].map { "anon_inode:[\($0)]" }

    /// What each open descriptor leads to, sorted.
    package static func descriptors() throws -> [String] {
        let files = FileManager.default
        return try files.contentsOfDirectory(atPath: "/proc/self/fd")
            .compactMap { try? files.destinationOfSymbolicLink(atPath: "/proc/self/fd/" + $0) }
            .sorted()
    }

    /// The same without the parts of event loops, so that two lists can be compared exactly.
    package static func descriptorsOutsideLoops() throws -> [String] {
        try descriptors().filter { !loopParts.contains($0) }
    }

    /// The process ids of the children of all threads, zombies included.
    package static func children() -> [Int32] {
        ProcessTable.snapshot().filter { $0.parent == getpid() }.map(\.processID)
    }
}
