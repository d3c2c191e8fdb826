// The processes of this machine, as /proc shows them.

internal import CLinux
internal import Glibc

package struct ProcessEntry: Hashable, Sendable {
    package let processID: Int32
    /// The parent's pid, or 0 if no parent is visible.
    package let parent: Int32
    package let group: Int32
    package let session: Int32
    /// Whether the process has exited but not been reaped yet.
    package let isZombie: Bool
    /// The start time in clock ticks since boot, which together with the pid identifies a process.
    package let startTime: UInt64

    package init(
        processID: Int32,
        parent: Int32,
        group: Int32,
        session: Int32,
        isZombie: Bool = false,
        startTime: UInt64
    ) {
        self.processID = processID
        self.parent = parent
        self.group = group
        self.session = session
        self.isZombie = isZombie
        self.startTime = startTime
    }

    package var isOwn: Bool { processID == getpid() }
}

/// Reads `/proc`.
package enum ProcessTable {
    /// Every process that is visible; those that end meanwhile may be left out.
    ///
    /// Processes that cannot be read, as when descriptors run out, are left out too.
    package static func snapshot() -> [ProcessEntry] { processIDs.compactMap(entry(of:)) }

    /// Like ``snapshot()``, but `nil` if descriptors or memory run out while reading.
    static func completeSnapshot() -> [ProcessEntry]? {
        var entries: [ProcessEntry] = []
        for processID in processIDs {
            errno = 0
            if let entry = entry(of: processID) {
                entries.append(entry)
            } else if [EMFILE, ENFILE, ENOMEM].contains(errno) {
                return nil
            }
        }
        return entries
    }

    /// The process `processID`, or `nil` if there is none.
    package static func entry(of processID: Int32) -> ProcessEntry? {
        guard let text = contents("/proc/\(processID)/stat") else { return nil }
        // The name in parentheses may hold anything, spaces and parentheses included; proc(5).
        guard let close = text.lastIndex(of: UInt8(ascii: ")")) else { return nil }
        let fields = text[(close + 1)...].split(separator: UInt8(ascii: " "), maxSplits: 20)
        guard fields.count > 19, let state = fields[0].first else { return nil }
        // The parent, the group, the session and the start time.
        let numbers = [1, 2, 3, 19].compactMap {
            UInt64(String(decoding: fields[$0], as: UTF8.self))
        }
        guard numbers.count == 4 else { return nil }
        return ProcessEntry(
            processID: processID,
            parent: Int32(truncatingIfNeeded: numbers[0]),
            group: Int32(truncatingIfNeeded: numbers[1]),
            session: Int32(truncatingIfNeeded: numbers[2]),
            isZombie: state == UInt8(ascii: "Z") || state == UInt8(ascii: "X"),
            startTime: numbers[3]
        )
    }

    /// The program name of `processID`, at most 15 bytes; proc(5), `comm`.
    package static func name(of processID: Int32) -> String? {
        contents("/proc/\(processID)/comm").map { bytes in
            String(decoding: bytes.prefix { $0 != 0x0A }, as: UTF8.self)
        }
    }

    /// The variable called `name` with which `processID` was started.
    package static func variable(_ name: String, of processID: Int32) -> String? {
        let start = Array("\(name)=".utf8)
        let environment = FileStore.kernelFile("/proc/\(processID)/environ", limit: 4 << 20) ?? []
        let found = environment.split(separator: 0).first { $0.starts(with: start) }
        return found.map { String(decoding: $0.dropFirst(start.count), as: UTF8.self) }
    }

    /// The id of the current boot; process ids from another boot are meaningless.
    package static var bootID: String { BootIdentity.current }

    private static var processIDs: [Int32] {
        FileStore.unsortedNames(in: "/proc")?.compactMap { Int32($0) } ?? []
    }

    /// The first kilobyte of a file of `/proc`.
    private static func contents(_ path: String) -> [UInt8]? {
        let descriptor = unsafe clinux_open(path, O_RDONLY, 0)
        guard descriptor >= 0 else { return nil }
        defer { close(descriptor) }
        let bytes = unsafe [UInt8](unsafeUninitializedCapacity: 1_024) { buffer, count in
            count = max(0, unsafe read(descriptor, buffer.baseAddress, buffer.count))
        }
        return bytes.isEmpty ? nil : bytes
    }
}
