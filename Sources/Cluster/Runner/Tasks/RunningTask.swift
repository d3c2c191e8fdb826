// The interface common to all kinds of running task.

internal import HTTPClient
internal import LogSink
internal import Platform
internal import Vocabulary

/// The controls of a started task, which ``RunManager`` calls on its event loop only.
protocol RunningTask: Sendable {
    /// The process that leads the task's Unix session; `nil` for a task without one.
    var processID: Int32? { get }
    /// Whether the task is known to have ended, while its last output or its status is being read.
    var hasExited: Bool { get }
    /// Asks the task to stop; it reports its actual end later, as an event.
    ///
    /// Its processes are looked up in `snapshot`, which must be from this turn of the event loop.
    func end(_ signal: EndSignal, in snapshot: ProcessSnapshot)
    /// Whether nothing of the task is left, by a snapshot taken after it ended.
    func isGone(in snapshot: ProcessSnapshot) -> Bool
    /// The names of the task's remaining processes.
    func leftovers(in snapshot: ProcessSnapshot) -> [String]
    /// Lets the remaining processes keep running after the task is released.
    func leave()
    func pauseOutput()
    func resumeOutput()
    /// Delivers the output printed so far, then stops reading.
    func closeOutput()
    /// Releases the task's resources; no more events follow.
    func release()
}

extension RunningTask {
    var hasExited: Bool { false }
    // Only processes can be left behind.
    func leftovers(in snapshot: ProcessSnapshot) -> [String] { [] }
    func leave() {}
}

/// A task without a process or a pipe on this host.
protocol ProcesslessTask: RunningTask {}

extension ProcesslessTask {
    var processID: Int32? { nil }
    func isGone(in snapshot: ProcessSnapshot) -> Bool { true }
    func pauseOutput() {}
    func resumeOutput() {}
    func closeOutput() {}
    func release() {}
}

/// An event from a task; sent on the manager's loop, in order.
enum TaskEvent: Sendable {
    case output(LogStream, [UInt8])
    case outputClosed
    /// A name and a value that Rota records, and that the task cannot set.
    case result(String, String)
    case retry(RetryAdvice)
    case ended(RunMachine.Ending)
    /// Like ``ended(_:)``, for a request that reached no server, which may be this host's fault.
    case unsent(RunMachine.Ending)

    /// A line of Rota's own for the run's log.
    static func note(_ text: String) -> Self {
        .output(.note, Array(text.utf8) + [LogLine.newline])
    }
}

typealias TaskReceiver = @Sendable (TaskEvent) -> Void

/// What a task of any kind is started with.
struct TaskContext {
    let order: RunOrder
    let host: TenantHost
    /// The values for the task's templates.
    let values: [String: String]
    let loop: EventLoop
    let http: any HTTPSending
    /// The addresses that the task's requests may reach.
    let addresses: AddressRule
    var proxy = ProxyChoice.environment
    let receive: TaskReceiver

    /// Passes an event to ``receive`` from any thread.
    var emit: TaskReceiver { { [loop, receive] event in loop.call { receive(event) } } }
}

extension RunMachine.Ending {
    /// This ending, or `limited` if the kernel killed the task at its memory limit.
    func explained(by cgroup: CgroupFolder?, memoryLimit: Int?) -> Self {
        guard case .exit(let status) = self, status != .code(0), let memoryLimit, let cgroup,
            cgroup.memoryKills > 0
        else { return self }
        let message = "killed at its memory limit of \(SizeText.format(memoryLimit))"
        return .limited(status, .relaying(message))
    }
}
