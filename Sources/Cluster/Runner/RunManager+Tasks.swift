// Which code carries out which kind of task.

internal import LockLease
internal import Platform
internal import Vocabulary

extension RunManager {
    /// Starts the task of `order`; returns `nil` for a run in a worker.
    func makeTask(
        _ order: RunOrder,
        at tenantHost: TenantHost,
        _ secrets: [String: String]
    ) throws(SpawnError) -> (any RunningTask)? {
        let run = order.grant.run
        let receive = receiver(for: run)
        let values = TaskVariables.values(for: order, secrets: secrets)
        try SpawnError.forbidding { try order.spec.checkFilledSize(with: values) }
        switch order.spec.task {
        case .shell(let task):
            return try ShellRun(
                TaskVariables.applying(values, to: task, of: order.spec),
                for: order,
                at: tenantHost,
                secrets: secrets,
                folders: folders,
                on: loop,
                receive: receive
            )
        case .container(let task):
            return try start(task, of: order, at: tenantHost, values, secrets)
        case .pod(let task): return try start(task, of: order, at: tenantHost, values)
        case .http(let task):
            return HTTPRun(
                task,
                for: order,
                values: values,
                identity: try tenantHost.identity(of: task),
                callback: task.isAsynchronous ? makeCallback(of: run) : nil,
                addresses: host.addresses,
                through: http,
                on: loop,
                receive: receive
            )
        case .message(let task):
            return try MessageRun(
                task,
                for: order,
                values: values,
                at: tenantHost,
                children: sqlChildren,
                submit: sendMessages,
                receive: receive
            )
        case .worker(let task):
            try awaitWorker(for: order, task)
            return nil
        case .executor(let task):
            let call = try ExecutorCall(task, for: order, addresses: host.addresses, through: http)
            return ExecutorRun(call, on: loop, receive: receive)
        case .ping: return PingRecord(order.grant.inputs, on: loop, receive: receive)
        case .approval:
            addNote("waiting for approval: rota run approve \(run), or refuse", in: run)
            return ApprovalWait(loop: loop, receive: receive)
        case .sql(let task):
            let request = try SQLRequest(task, for: order, values: values, rule: tenantHost.rule)
            return try SQLRun(request, at: tenantHost, children: sqlChildren, receive: receive)
        }
    }

    private func start(
        _ task: ContainerTask,
        of order: RunOrder,
        at host: TenantHost,
        _ values: [String: String],
        _ secrets: [String: String]
    ) throws(SpawnError) -> ContainerRun {
        let filled = try TaskVariables.applying(values, to: task, of: order.spec)
        let plan = try host.plan(for: filled, of: order, secrets: secrets)
        // Podman refuses all work while a process that it remembers is a zombie.
        reapStrays(in: snapshotOfThisTurn())
        return try ContainerRun(plan, by: containers, receive: receiver(for: order.grant.run))
    }

    private func start(
        _ task: PodTask,
        of order: RunOrder,
        at host: TenantHost,
        _ values: [String: String]
    ) throws(SpawnError) -> PodRun {
        let cluster = try SpawnError.forbidding { try host.rule.permit(task.site) }
        return PodRun(
            PodPlan(try TaskVariables.filling(task, of: order.spec, with: values), for: order),
            at: PodAPI(cluster, namespace: task.site.namespace, through: http),
            on: loop,
            mayStart: { [weak self] in await self?.letPodStart(order) ?? false },
            receive: receiver(for: order.grant.run)
        )
    }

    /// Whether the Pod of `order` may start now; if so, its run is never reported as unstarted.
    private func letPodStart(_ order: RunOrder) -> Bool {
        guard isTrusted(order), runs[order.grant.run] != nil else { return false }
        runs[order.grant.run]?.machine.isGateOpened = true
        return true
    }

    /// Creates the callback URL for asynchronous work, if the node's address is known.
    private func makeCallback(of run: RunID) -> CallbackAddress? {
        guard let nodeAddress else { return nil }
        let token = CallbackAddress.makeToken()
        let origin = nodeAddress.hasPrefix("https://") ? nodeAddress : "http://" + nodeAddress
        let url = "\(origin)/v1/runs/\(run.text)/callback/\(token)"
        return CallbackAddress(url: url, token: token)
    }

    private func receiver(for run: RunID) -> TaskReceiver {
        { [weak self] event in self?.assumeIsolated { $0.receive(event, of: run) } }
    }
}
