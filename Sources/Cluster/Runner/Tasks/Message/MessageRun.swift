// Message tasks, which query their rows and then wait while the cluster sends the messages.

internal import LockLease
internal import LogSink
internal import Platform
internal import Synchronization
package import Vocabulary

/// The data that a run passes to its node, from which the node builds messages.
package struct MessageOrder: Equatable, Sendable {
    package let run: RunID
    /// The template values, without secrets.
    package let values: [String: String]
    /// The header and the rows of the task's SQL query, if it has one.
    package let table: [[String]]
}

/// Keeps its run open until the node reports the delivery outcome of its messages.
final class MessageRun: RunningTask {
    private struct State {
        var query: SQLRun?
        var messageOrder: MessageOrder?
        var isEnding = false
        var isOver = false
    }

    private static let secretInRowsMessage =
        "nothing was sent: the rows contain a secret from the statement's parameters"
    private static let unsentMessage = "not all of its messages were sent"

    private let loop: EventLoop
    private let receive: TaskReceiver
    private let state = Mutex(State())

    /// Starts the task; `submit` is called on the loop once the rows are available.
    ///
    /// - Throws: ``SpawnError`` if its statement cannot be started.
    init(
        _ task: MessageTask,
        in context: TaskContext,
        children: SQLChildren,
        submit: @escaping @Sendable (MessageOrder) -> Void
    ) throws(SpawnError) {
        loop = context.loop
        receive = context.receive
        // `runOrder` is the node's request to execute this run; a `MessageOrder` goes back to it.
        let (runOrder, values, host) = (context.order, context.values, context.host)
        let mask = SecretMask(task.secretsOfParameters(among: values).map { Array($0.utf8) })
        let submitMessages: @Sendable () -> Void = { [self] in
            let table = state.withLock { $0.query?.table ?? [] }
            // Fail rather than mask, which would change the message's address or text.
            guard table.joined().allSatisfy({ mask.masking($0) == $0 }) else {
                return finish(.failed(Self.secretInRowsMessage))
            }
            let plain = TaskVariables.values(for: runOrder, secrets: [:])
            let messages = MessageOrder(run: runOrder.grant.run, values: plain, table: table)
            state.withLock { $0.messageOrder = messages }
            waiting.map(submit)  // Nothing is submitted if the run has ended meanwhile.
        }
        guard let statement = task.query else {
            loop.call(submitMessages)
            return
        }
        var request = try SQLRequest(statement, for: runOrder, values: values, rule: host.rule)
        request.wantsTable = true
        let query = try SQLRun(request, at: host, children: children) { [self] event in
            switch event {
            case .output, .result, .retry, .unsent: receive(event)
            case .outputClosed: break
            // `.judged` is an outcome that the task's own code decided; no failure means success.
            case .ended(.judged(_, failure: nil)) where !state.withLock(\.isEnding):
                submitMessages()
            case .ended(.judged(_, failure: nil)): finish(.failed(Self.unsentMessage))
            case .ended(let ending): finish(ending)
            }
        }
        state.withLock { $0.query = query }
    }

    /// The pending message order, which must be resent to a restarted node.
    var waiting: MessageOrder? { state.withLock { $0.isOver ? nil : $0.messageOrder } }

    /// Ends the run with the delivery outcome that the node reported.
    func settle(_ outcome: CallbackOutcome) {
        guard waiting != nil else { return }
        receive(.note(outcome.message))
        finish(.judged(nil, failure: outcome.succeeded ? nil : outcome.message))
    }

    private func finish(_ ending: RunMachine.Ending) {
        guard !state.withLock({ exchange(&$0.isOver, with: true) }) else { return }
        receive(.outputClosed)
        receive(.ended(ending))
    }

    private var query: SQLRun? { state.withLock(\.query) }

    var processID: Int32? { query?.processID }

    func end(_ signal: EndSignal, in snapshot: ProcessSnapshot) {
        state.withLock { $0.isEnding = true }
        query?.end(signal, in: snapshot)
        // If the statement is still running, its end finishes the run.
        guard state.withLock({ $0.messageOrder != nil || $0.query == nil }) else { return }
        loop.call { self.finish(.failed(Self.unsentMessage)) }
    }

    func isGone(in snapshot: ProcessSnapshot) -> Bool {
        state.withLock(\.isOver) && query?.isGone(in: snapshot) != false
    }

    func pauseOutput() { query?.pauseOutput() }
    func resumeOutput() { query?.resumeOutput() }
    func closeOutput() {}
    func release() { state.withLock { exchange(&$0, with: State(isOver: true)) }.query?.release() }
}

extension MessageTask {
    /// The secrets passed as statement parameters, plain and JSON-escaped, which rows could echo.
    fileprivate func secretsOfParameters(among values: [String: String]) -> [String] {
        let names = (query?.parameters ?? []).flatMap { text in
            ifValid { try TaskTemplate(text ?? "") }?.secrets ?? []
        }
        // `secretValues` turns each name into its key in `values`; the empty strings are dummies.
        let wanted = TaskTemplate.secretValues(Dictionary(names.map { ($0, "") }) { $1 })
        let plain = wanted.keys.compactMap { values[$0] }
        return plain + plain.map(TaskTemplate.escapedForJSON).filter { !plain.contains($0) }
    }
}

extension SecretMask {
    /// `text` with `***` for each of the secrets.
    func masking(_ text: String) -> String {
        guard !isEmpty else { return text }
        var filter = SecretFilter(self)
        return String(decoding: filter.redact(Array(text.utf8)) + filter.end(), as: UTF8.self)
    }
}
