internal import CLinux
internal import Glibc

/// A second copy of this program, with other arguments and its own session, that can outlive it.
///
/// It keeps the environment, the standard output and the standard error of this process, and no
/// other descriptor. Its ``OpenFileLimit`` is the one that this process was started with.
package final class DetachedProcess: Sendable {
    package let processID: Int32
    private let exitDescriptor: Int32

    /// Starts the process; call this on the loop's thread.
    ///
    /// `arguments` begin with the process name. `ended` is called once on `loop`, if the new
    /// process exits before this one.
    package init(
        arguments: [String],
        on loop: EventLoop,
        ended: @escaping @Sendable () -> Void
    ) throws(SystemError) {
        processID = try Self.spawn(arguments)
        do throws(SystemError) { exitDescriptor = try ExitDescriptor.open(for: processID) } catch {
            kill(processID, SIGKILL)
            waitpid(processID, nil, 0)
            throw error
        }
        loop.watch(exitDescriptor) { [self] in
            loop.unwatch(exitDescriptor)
            ChildReaper.wait(for: processID)
            ended()
        }
    }

    deinit {
        close(exitDescriptor)
    }

    private static func spawn(_ arguments: [String]) throws(SystemError) -> Int32 {
        var actions = unsafe posix_spawn_file_actions_t()
        unsafe posix_spawn_file_actions_init(&actions)
        defer { unsafe posix_spawn_file_actions_destroy(&actions) }
        unsafe posix_spawn_file_actions_addopen(&actions, 0, "/dev/null", O_RDONLY, 0)
        unsafe clinux_spawn_close_from(&actions, 3)
        var attributes = posix_spawnattr_t()
        unsafe posix_spawnattr_init(&attributes)
        defer { unsafe posix_spawnattr_destroy(&attributes) }
        var signals = sigset_t()
        unsafe sigemptyset(&signals)
        unsafe posix_spawnattr_setsigmask(&attributes, &signals)
        unsafe sigfillset(&signals)
        unsafe posix_spawnattr_setsigdefault(&attributes, &signals)
        unsafe posix_spawnattr_setflags(&attributes, Int16(clinux_spawn_flags()))
        let arguments =
            Array(arguments.prefix(1)) + OwnProgram.leadingArguments + Array(arguments.dropFirst())
        let argv = unsafe arguments.map { unsafe strdup($0) } + [nil]
        defer { unsafe argv.forEach { unsafe free($0) } }
        var processID: Int32 = 0
        let program = OwnProgram.path
        let code = unsafe posix_spawn(&processID, program, &actions, &attributes, argv, environ)
        guard code == 0 else { throw SystemError(code: code, while: "start \(program) again") }
        // Set it after the spawn: lowering our own limit first could make other threads fail to
        // open files.
        OpenFileLimit.restore(in: processID)
        return processID
    }
}
