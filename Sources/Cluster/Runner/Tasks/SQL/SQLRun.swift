// SQL tasks: a statement in a process of its own, whose rows are the run's output.

internal import Documents
internal import LogSink
internal import Platform
internal import Synchronization
package import Vocabulary

/// A batch of ``OutboxRow``s on its way from a run to its node, or their results on the way back.
package struct OutboxMessage: Equatable, Sendable {
    package let run: RunID
    /// Counts the batches of the run.
    let number: Int64
    package let items: Value

    /// The response to this batch.
    package func with(_ results: Value) -> Self { Self(run: run, number: number, items: results) }
}

/// A running SQL statement.
///
/// TERM cancels it and rolls it back. KILL ends its process, whether or not the database has
/// received the cancellation.
final class SQLRun: RunningTask {
    private struct State {
        var table: [[String]] = []
        var tableBytes = 0
        var end: SQLEnd?
        var signal: EndSignal?
        var batches: Int64 = 0
        var pendingBatch: OutboxMessage?
    }

    private let child: SQLChild
    private let receive: TaskReceiver
    private let outbox: (run: RunID, submit: @Sendable (OutboxMessage) -> Void)?
    private let state = Mutex(State())

    /// Starts the statement; its events arrive after this returns.
    ///
    /// For a task that drains an `outbox`, `submit` passes each batch of rows to the node.
    ///
    /// - Throws: ``SpawnError`` if nothing was started, including when the host forbids it.
    init(
        _ request: SQLRequest,
        at host: TenantHost,
        children: SQLChildren,
        outbox: (run: RunID, submit: @Sendable (OutboxMessage) -> Void)? = nil,
        receive: @escaping TaskReceiver
    ) throws(SpawnError) {
        self.receive = receive
        self.outbox = request.task.outbox == nil ? nil : outbox
        child = try children.take(at: host)
        child.listen { self.handle($0) }
        child.channel.send(JSON.bytes(request.value))
    }

    /// The header and the rows, once a request for a table has succeeded.
    var table: [[String]] { state.withLock(\.table) }

    /// The rows that await their results, which must be resent to a restarted node.
    var pendingBatch: OutboxMessage? { state.withLock(\.pendingBatch) }

    /// Passes the node's results on, unless they answer a batch that has had its results.
    func answer(_ results: OutboxMessage) {
        guard pendingBatch?.number == results.number else { return }
        state.withLock { $0.pendingBatch = nil }
        child.channel.send(JSON.bytes(results.items))
    }

    var processID: Int32? { child.process.processID }

    func end(_ signal: EndSignal, in snapshot: ProcessSnapshot) {
        state.withLock { $0.signal = signal }
        // Unblock the process: resume its output, and answer its batch with null, which cancels it.
        resumeOutput()
        if let pendingBatch { answer(pendingBatch.with(.null)) }
        child.process.endTree(signal, in: snapshot)
    }

    func isGone(in snapshot: ProcessSnapshot) -> Bool { child.process.isTreeGone(in: snapshot) }

    func leftovers(in snapshot: ProcessSnapshot) -> [String] {
        child.process.members(in: snapshot)
    }

    func pauseOutput() {
        guard state.withLock(\.signal) == nil else { return }
        child.channel.setPaused(true)
        child.process.pauseOutput()
    }

    func resumeOutput() {
        child.channel.setPaused(false)
        child.process.resumeOutput()
    }

    func closeOutput() {}
    func release() { child.release() }

    private func handle(_ event: SQLChild.Event) {
        switch event {
        case .channel(.line(let line)):
            guard let reply = SQLReply(line: line), accept(reply) else { return giveUp() }
        case .channel(.ended), .process(.closed): break
        case .process(.output(_, let bytes)): receive(.output(.err, bytes))
        case .process(.exited(let exit)):
            child.channel.drain()
            child.process.closeOutput()
            receive(.outputClosed)
            receive(.ended(ending(exit)))
        }
    }

    /// Handles a reply; `false` if the process, which is as untrusted as a task, sent too much.
    private func accept(_ reply: SQLReply) -> Bool {
        switch reply {
        case .output(let bytes): receive(.output(.out, bytes))
        case .note(let text): receive(.note(text))
        case .ended(let end): state.withLock { $0.end = end }
        case .outbox(let rows):
            guard let outbox else { return false }
            let batch = state.withLock { state in
                state.batches += 1
                let batch = OutboxMessage(run: outbox.run, number: state.batches, items: rows)
                state.pendingBatch = batch
                return batch
            }
            if state.withLock(\.signal) == nil {
                outbox.submit(batch)
            } else {
                answer(batch.with(.null))
            }
        case .row(let cells):
            return state.withLock { state in
                state.tableBytes += cells.reduce(1) { $0 + $1.utf8.count + 1 }
                // The process's own limit does not count the header, so allow twice as much here.
                guard state.tableBytes <= 2 * RowTable.byteLimit else { return false }
                state.table.append(cells)
                return true
            }
        }
        return true
    }

    private func giveUp() {
        child.channel.close()
        child.process.endTree(.kill)
    }

    private func ending(_ exit: ChildExit) -> RunMachine.Ending {
        let signal = state.withLock(\.signal)
        switch state.withLock(\.end) {
        case .succeeded: return .judged(nil, failure: nil)
        case .noRows: return .noRows
        case .failed(let why): return .judged(nil, failure: why)
        // The process sets its TERM handler before reading its request, so no statement began.
        case nil where signal != nil && exit == .signal(EndSignal.terminate.number):
            return .judged(nil, failure: SQLFailure.cancelled.description)
        case nil where signal == .kill: return .abandoned("the statement was abandoned")
        case nil:
            return .abandoned("\(cause(of: exit)). It is unknown whether the statement took effect")
        }
    }

    private func cause(of exit: ChildExit) -> String {
        let limit = child.memoryLimit.map(SizeText.format)
        if let limit, (child.cgroup?.memoryKills ?? 0) > 0 {
            return "the database driver was killed at the memory limit of \(limit)"
        }
        let how =
            switch exit {
            case .code(let code): ExitStatus.code(code).description
            case .signal(let number): ExitStatus.signal(number).description
            case .unknown(let error): "\(error)"
            }
        return "the database driver exited unexpectedly (\(how))"
            + (limit.map { ", with a memory limit of \($0)" } ?? "")
    }
}
