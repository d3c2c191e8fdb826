// What goes into and comes out of the life of one run.

package import Platform
package import Vocabulary

extension RunMachine {
    /// How one run is to be treated.
    package struct Rules: Equatable, Sendable {
        /// `nil`: it may take as long as it likes.
        package var timeout: Duration?
        /// Between TERM and KILL.
        package var grace = Duration.seconds(10)
        /// Statuses of an HTTP answer that count as success; empty: 200 to 299.
        package var expectedStatus: [ClosedRange<Int>] = []
        /// Exit codes that count as success; empty: 0.
        package var successCodes: [Int32] = []
        /// Ends by which the task says that it had nothing to do.
        package var skips: [ExitStatus] = []
        /// Of an approval: what its timeout means.
        package var unanswered: ApprovalTask.Fallback?
        /// What the task's processes were given; they explain some ends.
        package var limits = TaskLimits()
        /// What becomes of processes that are there when the main one has ended.
        package var leftovers = ShellTask.Leftovers.end
        /// How long what the main process left behind may go on printing after it ended.
        package var lingering = Duration.seconds(2)
        /// Between TERM and KILL for what was left behind.
        package var leftoverGrace = Duration.seconds(1)
        /// How long the kernel may take to end processes after KILL.
        package var killPatience = Duration.seconds(10)
        /// How long the rest of the output may take once every process is gone.
        package var flushing = Duration.seconds(1)
        /// Between two looks at whether the processes are gone.
        package var poll = Duration.milliseconds(50)

        /// Whether the task runs in an application, which can only be asked to end it.
        package var isRemote = false
        /// Whether it is a container, whose removal is waited for after its end.
        package var isContainer = false
        /// Whether the task goes on when this node leaves, for another one to watch.
        package var outlivesNode = false
        /// Whether it is at work already, since an earlier run has started it.
        package var isAdopted = false

        package init() {}

        package init(_ spec: JobSpec) {
            timeout = spec.timeout
            grace = spec.killGrace
            limits = spec.task.process?.limits ?? limits
            if let task = spec.task.program {
                successCodes = task.successCodes.map { Int32($0) }
                skips = task.skipCodes.map { .code(Int32($0)) }
            }
            switch spec.task {
            case .http(let task):
                expectedStatus = task.expectedStatus
                skips = task.skipStatuses.map { .httpStatus($0) }
            case .shell(let task): leftovers = task.leftovers
            case .pod(let task):
                // Kubernetes keeps the timeout, whoever watches.
                timeout = nil
                // It also sends KILL; only after that is there a reason for doubt.
                grace = (task.grace ?? grace) + .seconds(5)
                isContainer = true
                outlivesNode = true
                killPatience = RunMachine.ever
                poll = .seconds(1)
            case .container:
                isContainer = true
                // By then the calls of podman that a stop waits for have been given up.
                lingering = Podman.patience
                killPatience = Podman.patience
            // A tenant's default timeout must not answer for a person.
            case .approval(let task):
                (timeout, unanswered) = (task.deadline, task.otherwise)
            case .worker, .executor:
                (isRemote, killPatience, poll) = (true, RunMachine.ever, .seconds(1))
            case .sql, .message, .ping: break
            }
        }
    }

    /// How the task itself ended.
    package enum Ending: Equatable, Sendable {
        case exit(ExitStatus)
        /// A limit ended it; the sentence says which.
        case limited(ExitStatus, Reason)
        /// Without a status: the request got no answer.
        case failed(Reason)
        /// Whoever ran the task knows by itself what to make of it; `nil`: it succeeded.
        case judged(ExitStatus?, failure: String?)
        /// A statement has found and changed no row, and its job calls that nothing to do.
        case noRows
        /// As an application has told it, or its silence.
        case told(RunState, Reason?)
        /// An application has said that it stopped the handler; a told `lost` leaves that open.
        case cancelled(Reason?)
        /// A request or statement was given up, and its server may go on with the work.
        case abandoned(String)
        /// Whoever ran the task has ended it at this time limit.
        case overdue(ExitStatus?, Duration)
        /// Its Pod is gone without an exit code.
        case vanished
        /// This node cannot reach it; another may.
        case unreachable(String)

        /// A failure in words that have no code, such as those of a library.
        package static func failed(_ text: String) -> Self { .failed(.relaying(text)) }
    }

    /// What happened to the run.
    package enum Event: Equatable, Sendable {
        /// It may start.
        case granted
        case started
        /// Instead of these two: a former runner has started it in an application, and is gone.
        case inherited
        case startFailed(String)
        /// This node has not tried to start it, for a reason that is not the job's fault.
        case declined(Reason)
        /// The main process exited, or the request is over.
        case ended(Ending)
        /// Nobody can print any more.
        case outputClosed
        /// Answers to ``Action/checkTree``.
        case treeGone
        case treeAlive
        /// The answer to ``Action/nameLeftovers``: what the processes are called.
        case leftovers([String])
        /// Ordered from outside; `nil`: the job's own grace.
        case kill(author: String, grace: Duration?)
        /// The session can no longer be trusted: others may call the run lost.
        ///
        /// `grace`: The most there is left between TERM and KILL; `nil`: as much as the job wants.
        case sessionLost(grace: Duration?)
        /// The node stops; the run may go on for `patience` before it is ended.
        case shutdown(patience: Duration)
        /// Another node is to watch its Pod; other tasks take no notice.
        case handOver
        /// A wake-up asked for earlier, or a stale one.
        case deadlineReached
    }

    /// What the shell is to do, in order.
    package enum Action: Equatable, Sendable {
        case start
        /// To every process of the run, or to its request.
        case end(EndSignal)
        /// Say whether any process of the run is left, once the main one has exited.
        case checkTree
        /// Say what the processes are called that the main one has left behind.
        case nameLeftovers
        /// Let the processes that are left go on, whatever they print.
        case leave
        /// Read what is there and stop reading.
        case closeOutput
        /// A line of Rota's own for the run's log.
        case note(String)
        case wake(at: MonotonicInstant)
        /// The last action, once: report it and forget the run.
        case finish(RunState, ExitStatus?, RunEnding)
    }
}
