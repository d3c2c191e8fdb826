// The process that carries out one statement, with no more rights than its task.

internal import Documents
internal import ODBC
internal import Platform
internal import Synchronization
internal import Vocabulary

/// `rota-node sql`, which a runner starts: it reads one ``SQLRequest`` from the socket on its
/// standard input, and responds there with ``SQLReply``s.
///
/// A driver that crashes or exhausts memory ends only this process. TERM cancels the statement and
/// rolls it back.
package enum SQLProcess {
    /// The only command-line argument of this process.
    package static let subcommand = "sql"

    /// The interval between cancel requests; the first may reach the database before the statement.
    private static let cancelInterval = Duration.milliseconds(200)

    /// Runs the statement and exits the process; returns an exit code only on failure.
    package static func run() async -> Int32 {
        let stopping = StopSignals()
        let hooks = Hooks()
        do throws(SystemError) {
            try DetachedThread.start("rota-sql") {
                guard let request = readLine().map({ SQLRequest($0) }) else { Terminal.exit(2) }
                hooks.send(.ended(SQLWork(request: request, hooks: hooks).run()))
                Terminal.exit(0)
            }
        } catch {
            hooks.send(.ended(.failed("\(error)")))
            return 1
        }
        for await _ in stopping.requests { break }  // Waits for the first stop signal.
        // The statement's thread exits the process once it has rolled back.
        repeat { hooks.cancel() } while await Task.pause(for: cancelInterval)
        return 1
    }

    /// Reads the runner's next message; `nil` if it has disconnected or there is none.
    private static func readLine() -> Value? {
        var line: [UInt8] = []
        while line.last != 0x0A {
            switch Socket.standardInput.read(atMost: 65_536) {
            case .bytes(let bytes): line += bytes
            case .nothing: continue
            case .end, .failed: return nil
            }
        }
        return JSON.parseIfValid(line, limit: line.count)
    }

    /// Lets the statement's thread send output to the runner, and lets TERM cancel its work.
    ///
    /// Sending blocks while the runner is not reading.
    final class Hooks: Sendable {
        private struct State {
            var canceller: Canceller?
            var isEnding = false
            var output: [UInt8] = []
            var flushedAt = SystemClock.monotonic
        }

        private static let batch = 65_536
        private static let flushDelay = Duration.milliseconds(100)

        private let state = Mutex(State())

        /// Cancels the statement, blocking while the driver contacts the database.
        func cancel() {
            let canceller = state.withLock { state in
                state.isEnding = true
                return state.canceller
            }
            canceller?.cancel()
        }

        /// Throws if the task has been cancelled.
        func check() throws(SQLFailure) {
            if state.withLock(\.isEnding) { throw .cancelled }
        }

        /// Registers the canceller of the next statement; throws if the task has been cancelled.
        func begin(_ canceller: Canceller) throws(SQLFailure) {
            state.withLock { $0.canceller = canceller }
            try check()
        }

        func endStatement() { state.withLock { $0.canceller = nil } }

        func print(_ bytes: [UInt8]) {
            let now = SystemClock.monotonic
            let isDue = state.withLock { state in
                state.output += bytes
                return state.output.count >= Self.batch
                    || state.flushedAt + Self.flushDelay <= now
            }
            if isDue { flush() }
        }

        func addNote(_ text: String) { send(.note(text)) }

        /// Has the node apply rows of an outbox, and blocks until it has a result for each.
        func apply(_ rows: [OutboxRow]) throws(SQLFailure) -> [OutboxRow.Result] {
            send(.outbox(.array(rows.map(\.value))))
            guard let results = SQLProcess.readLine()?.array, results.count == rows.count else {
                throw .cancelled
            }
            return results.map(OutboxRow.Result.init)
        }

        /// Flushes the printed output, then sends `reply`.
        func send(_ reply: SQLReply) {
            flush()
            write(reply)
        }

        private func flush() {
            let output = state.withLock { state in
                state.flushedAt = SystemClock.monotonic
                return exchange(&state.output, with: [])
            }
            for part in output.slices(ofAtMost: Self.batch) { write(.output(Array(part))) }
        }

        private func write(_ reply: SQLReply) {
            var rest = (reply.line + [0x0A])[...]
            while !rest.isEmpty {
                // Without a runner nothing may go on; the database rolls back by itself.
                guard let count = Socket.standardInput.write(rest) else { Terminal.exit(1) }
                rest = rest.dropFirst(count)
            }
        }
    }
}
