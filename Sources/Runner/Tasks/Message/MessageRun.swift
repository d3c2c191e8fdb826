// A task that writes to people: it finds its rows, and waits while the cluster sends.

internal import LockLease
internal import LogSink
internal import Platform
internal import Synchronization
package import Vocabulary

/// What a run hands to its node, which makes messages of it.
package struct MessageOrder: Equatable, Sendable {
    package let run: RunID
    /// For its templates; no secrets.
    package let values: [String: String]
    /// The header and the rows of its statement, if it has one.
    package let table: [[String]]
}

/// Keeps its run open until the node says what has become of its messages.
final class MessageRun: RunningTask {
    private struct State {
        var query: SQLRun?
        var order: MessageOrder?
        var isOver = false
    }

    private let loop: EventLoop
    private let receive: TaskReceiver
    private let state = Mutex(State())

    /// `hand` is called on the loop, once the rows are there.
    init(
        _ task: MessageTask,
        for order: RunOrder,
        values: [String: String],
        rules: RuleSource,
        on loop: EventLoop,
        hand: @escaping @Sendable (MessageOrder) -> Void,
        receive: @escaping TaskReceiver
    ) {
        (self.loop, self.receive) = (loop, receive)
        let rows = RowTable()
        let post: @Sendable () -> Void = { [self] in
            state.withLock {
                $0.order = MessageOrder(
                    run: order.grant.run,
                    values: TaskVariables.values(for: order, secrets: [:]),
                    table: rows.all
                )
            }
            waiting.map(hand)
        }
        guard let statement = task.query else {
            loop.call(post)
            return
        }
        let query = SQLRun(
            statement,
            for: order,
            values: values,
            rules: rules,
            into: rows,
            on: loop
        ) { [self] event in
            switch event {
            case .output: receive(event)
            case .outputClosed: break
            case .ended(.judged(_, failure: nil)): post()
            case .ended(let ending): finish(ending)
            }
        }
        state.withLock { $0.query = query }
    }

    /// What a node that has started again has to be told.
    var waiting: MessageOrder? { state.withLock { $0.isOver ? nil : $0.order } }

    func settle(_ outcome: CallbackOutcome) {
        guard waiting != nil else { return }
        receive(.output(.note, Array("\(outcome.message)\n".utf8)))
        finish(.judged(nil, failure: outcome.succeeded ? nil : outcome.message))
    }

    private func finish(_ ending: RunMachine.Ending) {
        guard !state.withLock({ exchange(&$0.isOver, with: true) }) else { return }
        receive(.outputClosed)
        receive(.ended(ending))
    }

    var processID: Int32? { nil }

    func end(_ signal: EndSignal, in snapshot: ProcessSnapshot) {
        if let query = state.withLock({ $0.order == nil ? $0.query : nil }) {
            return query.end(signal, in: snapshot)
        }
        loop.call { self.finish(.failed("not all of its messages were sent")) }
    }

    func isGone(in snapshot: ProcessSnapshot) -> Bool { state.withLock(\.isOver) }
    func pauseOutput() {}
    func resumeOutput() {}
    func closeOutput() {}
    func release() { state.withLock { exchange(&$0, with: State(isOver: true)) }.query?.release() }
}
