// The kinds of task, each a field of a job.

internal import Fields
package import Vocabulary

/// A kind of task; its raw value is the name of the job field that defines it.
package enum TaskKind: String, CaseIterable, Sendable {
    case shell, http, sql, message, approval, worker, executor, ping, container, pod

    /// This kind's entry in the job's field table, which applies however a run is started.
    var row: ScopedField<JobSpec> {
        // The field `sql` also affects a message task, whose rows it supplies.
        field.honored(by: .all, tasks: self == .sql ? [.sql, .message] : [self])
    }

    private var field: Field<JobSpec> {
        switch self {
        case .shell:
            field(\.task.shellTask, help: "Runs a command. A plain string is short for `command`.")
                .known(as: "command")
                .shortened(to: .field(ShellTask.name(of: \.command)))
        case .container:
            field(
                \.task.containerTask,
                help: "Runs a container. A plain string is short for `image`."
            )
            .known(as: "image", "docker")
            .shortened(to: .field(ContainerTask.name(of: \.image)))
        case .pod: field(\.task.podTask, help: "Runs a Pod in Kubernetes.")
        case .http: field(\.task.httpTask, help: "Sends one HTTP request.")
        case .sql:
            field(
                \.task.sqlTask,
                unless: .message,
                help:
                    "Runs a statement on a database. With `message`, its rows fill the messages."
            )
            .known(as: "database")
        case .message: field(\.task.messageTask, help: "Sends messages through a channel.")
        case .approval:
            field(\.task.approvalTask, help: "Waits until a person approves or refuses.")
        case .worker:
            field(
                \.task.workerTask,
                [.declarableByCode],
                help: "Calls a handler inside an application."
            )
        case .executor: field(\.task.executorTask, help: "Calls a handler of an XXL-JOB executor.")
        case .ping:
            field(\.task.pingTask, help: "Watches work that runs elsewhere and reports by pings.")
        }
    }

    private func field<Task: Document>(
        _ path: Field<JobSpec>.Path<Task?>,
        _ traits: Set<FieldTrait> = [.writableInApp],
        unless other: Self? = nil,
        help: String
    ) -> Field<JobSpec> {
        Field(rawValue, path, .document, traits, help: help).alternative(unless: other?.rawValue)
    }
}

extension TaskSpec {
    package var kind: TaskKind {
        switch self {
        case .shell: .shell
        case .container: .container
        case .pod: .pod
        case .http: .http
        case .sql: .sql
        case .message: .message
        case .approval: .approval
        case .worker: .worker
        case .executor: .executor
        case .ping: .ping
        }
    }

    /// The strings that become part of a command line, and so are never expanded.
    var commandStrings: [String] {
        switch self {
        case .shell(let task): task.arguments
        case .container(let task): task.commandLine
        case .pod(let task): task.spec.allStrings.sorted()
        case .http, .sql, .approval, .message, .worker, .executor, .ping: []
        }
    }
}

// Fields need key paths, so each kind has a property. Setting one changes the task to that kind.
extension TaskSpec {
    var shellTask: ShellTask? {
        get { if case .shell(let task) = self { task } else { nil } }
        set { self = newValue.map(Self.shell) ?? self }
    }

    var containerTask: ContainerTask? {
        get { if case .container(let task) = self { task } else { nil } }
        set { self = newValue.map(Self.container) ?? self }
    }

    var podTask: PodTask? {
        get { if case .pod(let task) = self { task } else { nil } }
        set { self = newValue.map(Self.pod) ?? self }
    }

    var httpTask: HTTPTask? {
        get { if case .http(let task) = self { task } else { nil } }
        set { self = newValue.map(Self.http) ?? self }
    }

    /// The SQL task, or the query that supplies a message task's rows.
    var sqlTask: SQLTask? {
        get { if case .sql(let task) = self { task } else { messageTask?.query } }
        set { self = newValue.map(Self.sql) ?? self }
    }

    var messageTask: MessageTask? {
        get { if case .message(let task) = self { task } else { nil } }
        set { self = newValue.map(Self.message) ?? self }
    }

    var approvalTask: ApprovalTask? {
        get { if case .approval(let task) = self { task } else { nil } }
        set { self = newValue.map(Self.approval) ?? self }
    }

    var workerTask: WorkerTask? {
        get { if case .worker(let task) = self { task } else { nil } }
        set { self = newValue.map(Self.worker) ?? self }
    }

    var executorTask: ExecutorTask? {
        get { if case .executor(let task) = self { task } else { nil } }
        set { self = newValue.map(Self.executor) ?? self }
    }

    var pingTask: PingTask? {
        get { if case .ping(let task) = self { task } else { nil } }
        set { self = newValue.map(Self.ping) ?? self }
    }
}
