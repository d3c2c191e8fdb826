internal import CLinux
internal import Glibc

/// Turns the signals that end a daemon, SIGTERM and SIGINT, into a stream.
///
/// It uses handlers rather than `signalfd(2)`, because the concurrency runtime starts threads
/// before `main`, and a signal blocked on this thread would still kill the process on those.
package final class StopSignals: Sendable {
    /// A stream with one element for each request to stop.
    package let requests: AsyncStream<Void>
    private let loop = EventLoop(name: "rota-signals")

    /// Catches TERM and INT, and ignores PIPE, for the rest of the process's life.
    ///
    /// With `withHangUp` it also catches HUP, which a closing terminal sends, unless HUP is already
    /// ignored, as under `nohup`.
    package init(withHangUp: Bool = false) {
        let counter = eventfd(0, Int32(EFD_CLOEXEC | EFD_NONBLOCK))
        precondition(counter >= 0, "eventfd failed: errno \(errno)")
        var numbers = [SIGTERM, SIGINT]
        if withHangUp, clinux_is_ignored(SIGHUP) == 0 { numbers.append(SIGHUP) }
        for number in numbers {
            let code = clinux_count_signal(number, counter)
            precondition(code == 0, "sigaction(\(number)) failed: errno \(errno)")
        }
        signal(SIGPIPE, SIG_IGN)
        let (requests, queue) = AsyncStream.makeStream(of: Void.self)
        self.requests = requests
        loop.watch(counter) {
            var count: UInt64 = 0
            if unsafe read(counter, &count, 8) == 8 { queue.yield() }
        }
    }
}
