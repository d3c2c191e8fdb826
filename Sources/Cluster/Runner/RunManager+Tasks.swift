// Which code carries out which kind of task.

internal import HTTPClient
internal import LockLease
internal import Platform
internal import Vocabulary

extension RunManager {
    func receiver(of run: RunID) -> TaskReceiver {
        { [weak self] event in self?.assumeIsolated { $0.receive(event, of: run) } }
    }

    /// Takes over a prepared task, and starts it if need be; returns `nil` for a run in a worker.
    func makeTask(_ prepared: PreparedTask) throws(SpawnError) -> (any RunningTask)? {
        let order = prepared.inputs.order
        let run = order.grant.run
        let receive = receiver(of: run)
        let context = TaskContext(
            order: order,
            host: prepared.inputs.host,
            values: prepared.inputs.values,
            loop: loop,
            http: http,
            addresses: host.addresses,
            proxy: host.proxy,
            receive: receive
        )
        var identity = HTTPIdentity()
        switch try prepared.work.get() {
        case .shell(let start):
            if let text = start.substitution {
                receive(.result(Completion.interpreterResult, text))
            }
            return ShellRun(start, on: loop, receive: receive)
        case .container(let plan):
            // Podman refuses all work while a process that it remembers is a zombie.
            reapStrays(in: snapshotOfThisTurn())
            return try ContainerRun(plan, by: containers, in: context)
        case .http(let read): identity = read
        case .other: break  // Like HTTP calls, these are started by the next `switch`.
        }
        switch order.spec.task {
        case .shell, .container: preconditionFailure("\(run) was not prepared")
        case .pod(let task): return try start(task, in: context)
        case .http(let task):
            let callback = task.isAsynchronous ? makeCallback(of: run) : nil
            scheduleSlowCallCheck()
            return HTTPRun(task, in: context, identity: identity, callback: callback)
        case .message(let task):
            return try MessageRun(task, in: context, children: sqlChildren) { [sendToNode] in
                sendToNode(.messages($0))
            }
        case .worker(let task):
            try awaitWorker(for: order, task)
            return nil
        case .executor(let task):
            return ExecutorRun(try ExecutorCall(task, in: context), emit: context.emit)
        case .ping: return PingRecord(order.grant.inputs, on: loop, receive: receive)
        case .approval:
            let note = "waiting for approval: rota run approve \(run), or rota run refuse"
            logWriter.addNote(note, in: run)
            return ApprovalWait(loop: loop, receive: receive)
        case .sql(let task): return try start(task, in: context)
        }
    }

    private func start(_ task: SQLTask, in context: TaskContext) throws(SpawnError) -> SQLRun {
        let (order, host) = (context.order, context.host)
        return try SQLRun(
            try SQLRequest(task, for: order, values: context.values, rule: host.rule),
            at: host,
            children: sqlChildren,
            outbox: (order.grant.run, { [sendToNode] in sendToNode(.outbox($0)) }),
            receive: context.receive
        )
    }

    private func start(_ task: PodTask, in context: TaskContext) throws(SpawnError) -> PodRun {
        let order = context.order
        let cluster = try SpawnError.forbidding { try context.host.rule.permit(task.site) }
        let filled = try TaskVariables.filling(task, of: order.spec, with: context.values)
        let watch = podWatches.watch(of: task.site, in: cluster, log: log)
        return PodRun(PodPlan(filled, for: order), watch: watch, in: context) { [weak self] in
            await self?.ifOwned(order, $0) ?? false
        }
    }

    /// Calls `begin` if the Pod of `order` may start now, and returns whether it agreed.
    private func ifOwned(_ order: RunOrder, _ begin: @Sendable () -> Bool) -> Bool {
        guard isTrusted(order), !isStopping, runs[order.grant.run] != nil else { return false }
        return begin()
    }

    /// Creates the callback URL for asynchronous work, if the node's address is known.
    private func makeCallback(of run: RunID) -> CallbackAddress? {
        guard let nodeAddress else { return nil }
        let token = CallbackAddress.makeToken()
        let origin = nodeAddress.hasPrefix("https://") ? nodeAddress : "http://" + nodeAddress
        let url = "\(origin)/v1/runs/\(run.text)/callback/\(token)"
        return CallbackAddress(url: url, token: token)
    }
}
