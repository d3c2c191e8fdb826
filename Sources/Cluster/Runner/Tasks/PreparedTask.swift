// The steps of a task's start that may block: reading files, looking up users, starting programs.

internal import HTTPClient
internal import LogSink
internal import Platform
internal import Vocabulary

/// The values that a task of any kind is started with.
struct TaskInputs: Sendable {
    let order: RunOrder
    var host: TenantHost
    var secrets: [String: String] = [:]
    /// The values for the task's templates.
    var values: [String: String] = [:]
}

/// A task for which nothing is left to do that could block the runner's loop.
struct PreparedTask: Sendable {
    /// What the kind of task needs besides its inputs.
    enum Work: Sendable {
        case shell(ShellStart)
        case container(ContainerPlan)
        case http(HTTPIdentity)
        case other
    }

    private(set) var inputs: TaskInputs
    /// The texts that the run's log must hide, even in an error.
    private(set) var hidden: [String] = []
    private(set) var work = Result<Work, SpawnError>.success(.other)

    /// Whether preparing `order` may block, so that it needs a thread of its own.
    static func mayBlock(_ order: RunOrder) -> Bool {
        switch order.spec.task {
        case .shell, .container, .sql: true
        case .message(let task): task.query != nil
        case .http(let task): !(task.filePaths + order.spec.secretPaths).isEmpty
        case .pod, .executor: !order.spec.secretPaths.isEmpty
        case .worker, .ping, .approval: false
        }
    }

    /// Reads the files and looks up the users of `order`; a shell task is started too.
    ///
    /// `start` is `nil` unless ``mayBlock(_:)``. `start.wait…` only notes what may block next.
    init(_ order: RunOrder, at host: TenantHost, folders: RunFolders, as start: StartingTask?) {
        inputs = TaskInputs(order: order, host: host)
        do throws(SpawnError) {
            start?.wait(for: order.spec.secretPaths)
            inputs.secrets = try SpawnError.forbidding {
                try host.secrets.values(of: order.spec.secrets, opened: order.secrets)
            }
            let printed = order.spec.printedForms(of: inputs.secrets)
            if let why = SecretMask.refusal(of: printed) { throw .forbidden(why) }
            hidden = printed
            inputs.values = try TaskVariables.neededValues(for: order, secrets: inputs.secrets)
            if let start { work = .success(try prepare(folders, as: start)) }
        } catch {
            work = .failure(error)
        }
    }

    private mutating func prepare(
        _ folders: RunFolders,
        as start: StartingTask
    ) throws(SpawnError) -> Work {
        if !inputs.order.isHTTPCall, let shortage = CgroupHeadroom.shortageBeforeStart() {
            throw .hostLimit(shortage)
        }
        switch inputs.order.spec.task {
        case .shell(let task):
            return .shell(try ShellStart(task, with: inputs, folders: folders, as: start))
        case .container(let task):
            start.waitForUser()
            return .container(try plan(task))
        case .http(let task):
            start.wait(for: task.filePaths)
            return .http(try inputs.host.identity(of: task))
        case .sql, .message:
            start.waitForUser()
            inputs.host = try inputs.host.knowingHelperUsers()
            return .other
        case .pod, .executor, .worker, .ping, .approval: return .other
        }
    }

    private func plan(_ task: ContainerTask) throws(SpawnError) -> ContainerPlan {
        var filled = try TaskVariables.applying(inputs.values, to: task, of: inputs.order.spec)
        var secrets = inputs.secrets
        if let text = task.registryPassword {
            let password = try SpawnError.forbidding { try TaskTemplate(text) }
            filled.registryPassword = try SpawnError.forbidding {
                try password.filled(with: inputs.values)
            }
            // The container has no need of the registry's password.
            for name in password.secrets { secrets[name] = nil }
        }
        return try inputs.host.plan(for: filled, of: inputs.order, secrets: secrets)
    }
}

extension JobSpec {
    fileprivate var secretPaths: [String] {
        secrets.values.compactMap { if case .file(let path) = $0 { path } else { nil } }.sorted()
    }
}

extension HTTPTask {
    fileprivate var filePaths: [String] {
        [files.authorities, files.certificate, files.key].compactMap(\.self)
    }
}
