internal import CLinux
internal import Glibc

/// Threads of their own for calls into libraries that block.
package enum DetachedThread {
    /// What a new thread runs, in an object that C can pass on.
    private final class Work {
        let body: @Sendable () -> Void

        init(_ body: @escaping @Sendable () -> Void) { self.body = body }
    }

    /// Runs `body` on a new detached thread.
    ///
    /// The kernel keeps 15 bytes of `name`. Throws if the system cannot create another thread.
    package static func start(
        _ name: String,
        _ body: @escaping @Sendable () -> Void
    ) throws(SystemError) {
        let (thread, code) = create {
            unsafe clinux_name_thread(name)
            body()
        }
        guard code == 0 else { throw SystemError(code: code, while: "start the thread \(name)") }
        pthread_detach(thread)
    }

    /// Ends the process with an explanation if it may not start threads, which every program needs.
    ///
    /// The C library falls back to clone(2) if clone3(2) is missing, but not if it is forbidden.
    package static func exitIfForbidden() {
        let (thread, code) = create {}
        if code == 0 { pthread_detach(thread) }
        guard code == EPERM else { return }
        let text = """
            cannot start a thread: a seccomp profile forbids clone3. Update the container runtime, \
            or let the profile return ENOSYS for unknown system calls

            """
        Terminal.write(Array(text.utf8), to: .errors)
        Terminal.exit(1)
    }

    /// Blocks the calling thread for up to a second; a signal may end the wait early.
    package static func sleep(for duration: Duration) {
        usleep(useconds_t(min(max(duration, .zero), .seconds(1)) / .microseconds(1)))
    }

    /// Starts a thread that must be joined or detached; `code` is 0, or else the error number.
    static func create(_ body: @escaping @Sendable () -> Void) -> (thread: pthread_t, code: Int32) {
        let work = unsafe Unmanaged.passRetained(Work(body))
        var thread = pthread_t()
        let code = unsafe pthread_create(
            &thread,
            nil,
            { context in
                guard let context = unsafe context else { return nil }
                unsafe Unmanaged<Work>.fromOpaque(context).takeRetainedValue().body()
                return nil
            },
            work.toOpaque()
        )
        if code != 0 { unsafe work.release() }
        return (thread, code)
    }
}
