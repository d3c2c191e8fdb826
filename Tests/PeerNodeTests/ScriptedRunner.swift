import LockLease
import Platform
import Runner
import Synchronization
import Vocabulary

/// Answers every handshake and records requests; it sends nothing else unless the test says so.
final class ScriptedRunner: Sendable {
    private struct State {
        var channel: LineChannel?
        var received: [RunnerRequest] = []
        var versions: ProtocolVersions
        var answersNextPing = false
    }

    private let state: Mutex<State>
    private let loop: EventLoop

    /// All requests except `hello`, in order.
    var received: [RunnerRequest] { state.withLock(\.received) }
    var started: [RunID] {
        received.flatMap { request in
            if case .startBatch(let batch) = request { return batch.orders.map(\.grant.run) }
            return if case .start(let order) = request { [order.grant.run] } else { [] }
        }
    }

    /// The numbers of the pings that it has received.
    var pings: [Int64] {
        received.compactMap { if case .ping(let number) = $0 { number } else { nil } }
    }

    init(
        in folder: String,
        on loop: EventLoop,
        versions: ProtocolVersions = runnerProtocolVersions
    ) throws {
        self.loop = loop
        state = Mutex(State(versions: versions))
        try FileStore.makeFolder(RunnerFile.folder(in: folder))
        let listener = try Socket.listener(
            in: RunnerFile.folder(in: folder),
            called: RunnerFile.socketName
        )
        loop.watch(listener.descriptor) { [self] in
            guard let socket = listener.accept() else { return }
            let channel = LineChannel(socket, on: loop)
            state.withLock { $0.channel = channel }
            channel.start { [self] event in
                guard case .line(let line) = event, let request = RunnerRequest(line: line)
                else { return }
                take(request)
            }
        }
    }

    func sendEvent(_ news: RunnerEvent) { send(news.line) }

    func send(_ line: [UInt8]) {
        loop.call { [self] in state.withLock(\.channel)?.send(line) }
    }

    /// Makes it answer the next ping on receipt, without waiting for the test.
    func answerNextPing() {
        state.withLock { $0.answersNextPing = true }
    }

    /// The next node meets a runner of this release.
    func upgrade() {
        state.withLock { $0.versions = runnerProtocolVersions }
    }

    private func take(_ request: RunnerRequest) {
        if case .ping(let number) = request,
            state.withLock({ exchange(&$0.answersNextPing, with: false) })
        {
            // A ping is answered like a callback, with the same number.
            sendEvent(.callback(number, isKnown: false))
        }
        guard case .hello = request else { return state.withLock { $0.received.append(request) } }
        sendEvent(.hello(state.withLock(\.versions)))
        sendEvent(.ready)
    }
}
