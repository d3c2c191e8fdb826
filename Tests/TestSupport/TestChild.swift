// Programs that tests start, and wait for without holding a thread.

internal import Foundation
internal import Platform
internal import Synchronization

/// A child of the test's process; it does not outlive that process, however that ends.
///
/// The cooperative pool has a thread for each core. A test that held one until a child has ended
/// would starve the tests beside it, and the servers inside its own process.
package final class TestChild: Sendable {
    /// What a child has left behind.
    package struct Output: Sendable {
        /// Its exit code; after a signal, 128 and the signal's number, as in a shell.
        package let code: Int32
        package let out: String
        package let err: String

        package init(code: Int32, out: String, err: String) {
            self.code = code
            self.out = out
            self.err = err
        }

        package var lines: [String] { out.split(separator: "\n").map(String.init) }
    }

    /// A program that had to succeed and did not.
    package struct Failure: Error, CustomStringConvertible {
        package let words: [String]
        package let output: Output

        package var description: String {
            "\(words.joined(separator: " ")) ended with \(output.code): \(output.out)\(output.err)"
        }
    }

    private struct State {
        /// `nil` once it has ended, since its process id may then be reused.
        var process: ChildProcess?
        var printed: [ChildStream: [UInt8]] = [:]
        var code: Int32 = -1
    }

    /// Never stopped: the kernel kills a child when the thread that started it ends.
    private static let loop = EventLoop(name: "test children")

    private let state = Mutex(State())
    private let ended = Gate()

    private init() {}

    /// Starts a program, and returns while it runs.
    ///
    /// - Parameters:
    ///   - words: The program's absolute path, and its arguments.
    ///   - environment: All that it gets; `nil`: that of this process.
    ///   - directory: Where it starts; `nil`: where this process is.
    ///   - input: Its standard input; `nil`: `/dev/null`.
    /// - Returns: The child, whose output is kept in memory.
    /// - Throws: If nothing was started.
    package static func start(
        _ words: [String],
        environment: [String: String]? = nil,
        directory: String? = nil,
        input: String? = nil
    ) async throws -> TestChild {
        var command = Self.command(words)
        if let environment { command.environment = environment }
        command.directory = directory
        command.input = input.map { Array($0.utf8) }
        return try await withCheckedThrowingContinuation { [command] continuation in
            loop.call { continuation.resume(with: Result { try spawn(command) }) }
        }
    }

    /// Runs a program to its end; the parameters are those of `start`.
    package static func run(
        _ words: [String],
        environment: [String: String]? = nil,
        directory: String? = nil,
        input: String? = nil
    ) async throws -> Output {
        let child = try await start(
            words,
            environment: environment,
            directory: directory,
            input: input
        )
        let output = await child.wait()
        try Task.checkCancellation()
        return output
    }

    /// What a program prints, without blank space around it; ``Failure`` unless it ends with 0.
    @discardableResult
    package static func output(
        of words: [String],
        directory: String? = nil
    ) async throws -> String {
        try printed(by: words, in: await run(words, directory: directory))
    }

    /// The same as `output(of:)`, but this thread waits.
    ///
    /// Only for the first start of a server that all tests of a process share. That happens once,
    /// and those tests run one at a time.
    package static func outputHoldingThread(of words: [String]) throws -> String {
        let command = Self.command(words)
        // The failure is only a placeholder, which the loop replaces before `ended` is signalled.
        let started = Mutex<Result<TestChild, any Error>>(.failure(CancellationError()))
        let ended = DispatchSemaphore(value: 0)
        loop.call {
            let child = Result { try spawn(command) { ended.signal() } }
            started.withLock { $0 = child }
            if case .failure = child { ended.signal() }
        }
        ended.wait()
        return try printed(by: words, in: started.withLock(\.self).get().output)
    }

    private static func printed(by words: [String], in output: Output) throws -> String {
        guard output.code == 0 else { throw Failure(words: words, output: output) }
        return output.out.trimmingCharacters(in: .whitespacesAndNewlines)
    }

    package var isRunning: Bool { !ended.isOpen }

    /// What it has printed so far; the code is -1 until it has ended.
    package var output: Output {
        state.withLock { state in
            Output(
                code: state.code,
                out: String(decoding: state.printed[.out] ?? [], as: UTF8.self),
                err: String(decoding: state.printed[.err] ?? [], as: UTF8.self)
            )
        }
    }

    /// Signals the child alone; nothing happens once it has ended.
    package func signal(_ number: Int32) {
        state.withLock { state in
            if let process = state.process { kill(process.processID, number) }
        }
    }

    /// Waits for its end; if the task is cancelled, the child is killed.
    @discardableResult
    package func wait() async -> Output {
        await withTaskCancellationHandler {
            await ended.opened()
        } onCancel: {
            state.withLock(\.process)?.endTree(.kill)
        }
        return output
    }

    /// Signals the child, and waits for its end.
    @discardableResult
    package func end(by number: Int32) async -> Output {
        signal(number)
        return await wait()
    }

    private static func command(_ words: [String]) -> ChildCommand {
        var command = ChildCommand(
            program: words.first ?? "",
            arguments: Array(words.dropFirst()),
            environment: ProcessInfo.processInfo.environment
        )
        command.diesWithParentThread = true
        return command
    }

    /// Only on the loop's thread, so that no event comes before the child knows its process.
    private static func spawn(
        _ command: ChildCommand,
        atEnd: @escaping @Sendable () -> Void = {}
    ) throws -> TestChild {
        let child = TestChild()
        let process = try ChildProcess.spawn(command, on: loop) { event in
            child.receive(event)
            if case .exited = event { atEnd() }
        }
        child.state.withLock { $0.process = process }
        return child
    }

    private func receive(_ event: ChildEvent) {
        switch event {
        case .output(let stream, let bytes):
            state.withLock { $0.printed[stream, default: []] += bytes }
        case .closed: break
        case .exited(.code(let code)): finish(code: code)
        case .exited(.signal(let number)): finish(code: 128 + number)
        case .exited(.unknown): finish(code: -1)
        }
    }

    private func finish(code: Int32) {
        let process = state.withLock { state in
            state.code = code
            return state.process.take()
        }
        // What it has started may hold its pipes for much longer.
        process?.closeOutput()
        process?.release()
        ended.open()
    }
}
