// The call that starts a child, and the descriptors around it.

internal import CLinux
internal import Glibc

/// A newly started child's pid and descriptors, which the caller must pass to a ``ChildProcess``.
package struct SpawnedChild: Sendable {
    package let cgroup: CgroupFolder?
    let marker: ProcessMarker?
    let processID: Int32
    /// A descriptor that becomes readable when the child exits.
    let exitDescriptor: Int32
    /// The reading ends of its standard output and error, non-blocking.
    let output: Int32
    let errors: Int32

    /// Starts `command`, unless `pending` was cancelled.
    ///
    /// It blocks until the kernel has entered the directory and loaded the program. That takes
    /// about half a millisecond, but has no limit on a network's file system.
    package init(_ command: ChildCommand, as pending: PendingChild? = nil) throws(SpawnError) {
        try command.checkText()
        (self.cgroup, marker) = (command.cgroup, command.marker)
        var owned = OwnedDescriptors()
        let input =
            if let given = command.inputDescriptor { given } else {
                try owned.makeInput(command.input)
            }
        let output = try owned.makePipe()
        let errors = try owned.makePipe()
        let cgroup = try owned.openFolder(of: command.cgroup)
        if command.identity != nil {
            // `echo >/dev/stderr` reopens the pipe, which by default only its creator may do.
            for pipe in [output, errors] { fchmod(pipe.writing, 0o622) }
        }
        // Without pidfds, a socket reports the exit. Making it can fail, so it precedes the start.
        let exitSocket = ExitDescriptor.hasPidfd ? nil : try owned.makeExitSocket()
        let descriptors = (input, output.writing, errors.writing)
        if let pending, !pending.begin() { throw .forbidden("the start was cancelled") }
        let result = try Self.start(command, descriptors: descriptors, cgroup: cgroup, as: pending)
        processID = result.process
        if let exitSocket { ExitDescriptor.assign(result.process, to: exitSocket) }
        exitDescriptor = owned.keep(exitSocket ?? result.pidfd)
        self.output = owned.keep(output.reading)
        self.errors = owned.keep(errors.reading)
    }

    /// Starts `command` with `descriptors` as its 0, 1 and 2.
    private static func start(
        _ command: ChildCommand,
        descriptors: (Int32, Int32, Int32),
        cgroup: Int32,
        as pending: PendingChild?
    ) throws(SpawnError) -> clinux_spawn_result {
        var result = clinux_spawn_result()
        var plan = unsafe clinux_spawn_plan()
        unsafe plan.descriptors = descriptors
        unsafe plan.cgroup = cgroup
        unsafe plan.has_pidfd = ExitDescriptor.hasPidfd ? 1 : 0
        unsafe plan.announcement = pending?.announcement
        unsafe plan.mask = command.umask.map { Int32($0) } ?? -1  // -1 inherits the umask.
        if let niceness = command.niceness {
            unsafe plan.has_niceness = 1
            unsafe plan.niceness = Int32(niceness)
        }
        unsafe plan.mark = command.marker?.number ?? 0
        unsafe plan.ends_with_caller = command.diesWithParentThread ? 1 : 0
        unsafe plan.no_new_privileges = command.isWithoutNewPrivileges ? 1 : 0
        let limits = command.limits.kernelLimits.map(\.limit)
        let memory = CMemory()
        defer { withExtendedLifetime((memory, pending)) {} }
        unsafe plan.program = memory.string(command.program)
        unsafe plan.arguments = memory.strings([command.program] + command.arguments)
        unsafe plan.environment = memory.strings(command.environment.map { "\($0)=\($1)" })
        if let directory = command.directory { unsafe plan.directory = memory.string(directory) }
        unsafe plan.limits = memory.array(limits)
        unsafe plan.limit_count = limits.count
        if let identity = command.identity {
            unsafe plan.has_identity = 1
            unsafe plan.user = identity.userID
            unsafe plan.group = identity.groupID
            unsafe plan.groups = memory.array(identity.groups)
            unsafe plan.group_count = identity.groups.count
        }
        let code = unsafe clinux_spawn(&plan, &result)
        guard code == 0 else { throw SpawnError(result, command: command) }
        return result
    }
}

/// Copies of strings and arrays for a C call, which are valid for as long as this object lives.
@safe private final class CMemory {
    private var blocks: [UnsafeRawPointer] = unsafe []

    deinit { unsafe blocks.forEach { unsafe $0.deallocate() } }

    func array<Element: BitwiseCopyable>(_ elements: [Element]) -> UnsafePointer<Element> {
        let copy = UnsafeMutablePointer<Element>.allocate(capacity: elements.count)
        unsafe copy.initialize(from: elements, count: elements.count)
        unsafe blocks.append(UnsafeRawPointer(copy))
        return unsafe UnsafePointer(copy)
    }

    func string(_ text: String) -> UnsafePointer<CChar> { unsafe array(Array(text.utf8CString)) }

    /// A list of C strings that ends with a null pointer.
    func strings(_ texts: [String]) -> UnsafePointer<UnsafeMutablePointer<CChar>?> {
        unsafe array(texts.map { unsafe UnsafeMutablePointer(mutating: string($0)) } + [nil])
    }
}

/// Descriptors that are closed at the end of their scope unless they are kept.
private struct OwnedDescriptors: ~Copyable {
    private var descriptors: [Int32] = []

    deinit {
        for descriptor in descriptors { close(descriptor) }
    }

    mutating func makePipe() throws(SpawnError) -> (reading: Int32, writing: Int32) {
        var ends: [Int32] = [-1, -1]
        let code = unsafe clinux_pipe(&ends)
        guard code == 0 else { throw Self.failure("create a pipe") }
        descriptors += ends
        _ = clinux_set_nonblocking(ends[0])
        return (ends[0], ends[1])
    }

    mutating func makeExitSocket() throws(SpawnError) -> Int32 {
        do throws(SystemError) {
            let socket = try ExitDescriptor.prepareSocket()
            descriptors.append(socket)
            return socket
        } catch {
            throw error.code == EAGAIN ? .outOfProcesses : Self.failure(error)
        }
    }

    /// Opens the descriptor needed to start a process in `cgroup`, or returns -1 if there is none.
    mutating func openFolder(of cgroup: CgroupFolder?) throws(SpawnError) -> Int32 {
        guard let cgroup else { return -1 }
        let descriptor = unsafe clinux_open(cgroup.path, O_RDONLY | O_DIRECTORY, 0)
        return try own(descriptor, from: "open \(cgroup.path)")
    }

    /// Opens the child's standard input: `/dev/null`, or an in-memory file with `bytes`.
    ///
    /// Unlike a pipe, a file needs no writer, so a child that ignores its input blocks nothing.
    mutating func makeInput(_ bytes: [UInt8]?) throws(SpawnError) -> Int32 {
        guard let bytes else {
            return try own(unsafe clinux_open("/dev/null", O_RDONLY, 0), from: "open /dev/null")
        }
        let file = try own(
            unsafe clinux_memory_file("rota-input"),
            from: "create an in-memory file"
        )
        guard Descriptor.write(bytes, to: file) else {
            throw Self.failure("write the task's standard input to an in-memory file")
        }
        lseek(file, 0, SEEK_SET)
        return file
    }

    private mutating func own(_ descriptor: Int32, from work: String) throws(SpawnError) -> Int32 {
        guard descriptor >= 0 else { throw Self.failure(work) }
        descriptors.append(descriptor)
        return descriptor
    }

    /// Transfers ownership of `descriptor` to the caller, and returns it.
    mutating func keep(_ descriptor: Int32) -> Int32 {
        descriptors.removeAll { $0 == descriptor }
        return descriptor
    }

    private static func failure(_ work: String) -> SpawnError {
        failure(SystemError.last(while: work))
    }

    private static func failure(_ error: SystemError) -> SpawnError {
        error.code == EMFILE || error.code == ENFILE ? .outOfDescriptors : .system(error)
    }
}
