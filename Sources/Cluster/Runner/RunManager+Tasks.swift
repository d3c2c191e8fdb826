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
        let receive: TaskReceiver = { [weak self] event in
            self?.assumeIsolated { $0.receive(event, of: run) }
        }
        let values = try TaskVariables.neededValues(for: order, secrets: secrets)
        let context = TaskContext(
            order: order,
            host: tenantHost,
            secrets: secrets,
            values: values,
            loop: loop,
            http: http,
            addresses: host.addresses,
            proxy: host.proxy,
            receive: receive
        )
        switch order.spec.task {
        case .shell(let task): return try ShellRun(task, in: context, folders: folders)
        case .container(let task):
            var filled = try TaskVariables.applying(values, to: task, of: order.spec)
            var secrets = secrets
            if let text = task.registryPassword {
                let password = try SpawnError.forbidding { try TaskTemplate(text) }
                filled.registryPassword = try SpawnError.forbidding {
                    try password.filled(with: values)
                }
                // The container has no need of the registry's password.
                for name in password.secrets { secrets[name] = nil }
            }
            let plan = try tenantHost.plan(for: filled, of: order, secrets: secrets)
            // Podman refuses all work while a process that it remembers is a zombie.
            reapStrays(in: snapshotOfThisTurn())
            return try ContainerRun(plan, by: containers, in: context)
        case .pod(let task): return try start(task, in: context)
        case .http(let task):
            let identity = try tenantHost.identity(of: task)
            let callback = task.isAsynchronous ? makeCallback(of: run) : nil
            scheduleSlowCallCheck()
            return HTTPRun(task, in: context, identity: identity, callback: callback)
        case .message(let task):
            return try MessageRun(task, in: context, children: sqlChildren, submit: sendMessages)
        case .worker(let task):
            try awaitWorker(for: order, task)
            return nil
        case .executor(let task):
            return ExecutorRun(try ExecutorCall(task, in: context), emit: context.emit)
        case .ping: return PingRecord(order.grant.inputs, on: loop, receive: receive)
        case .approval:
            addNote("waiting for approval: rota run approve \(run), or rota run refuse", in: run)
            return ApprovalWait(loop: loop, receive: receive)
        case .sql(let task):
            let request = try SQLRequest(task, for: order, values: values, rule: tenantHost.rule)
            return try SQLRun(request, at: tenantHost, children: sqlChildren, receive: receive)
        }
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
