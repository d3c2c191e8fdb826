// The rules, events and actions of a run's state machine.

package import Platform
package import Vocabulary

extension RunMachine {
    /// The timeouts and success criteria of one run.
    package struct Rules: Equatable, Sendable {
        /// The run's time limit; `nil` for none.
        package var timeout: Duration?
        /// The delay between TERM and KILL.
        package var grace = Duration.seconds(10)
        /// The HTTP statuses that count as success; empty means 200 to 299.
        package var expectedStatus: [ClosedRange<Int>] = []
        /// Exit codes that count as success; empty: 0.
        package var successCodes: [Int32] = []
        /// The search for output that fails a run which would otherwise succeed.
        var failureSearch: LineSearch?
        /// The exit statuses with which the task reports that it had nothing to do.
        package var skips: [ExitStatus] = []
        /// For an approval, the outcome if it times out.
        package var approvalFallback: ApprovalTask.Fallback?
        /// The resource limits of the task's processes, used to explain some exits.
        package var limits = TaskLimits()
        /// What to do with processes that remain after the main one has exited.
        package var leftovers = ShellTask.Leftovers.end
        /// How long leftover processes may keep printing after the main one has exited.
        package var lingering = Duration.seconds(2)
        /// The delay between TERM and KILL for leftover processes.
        package var leftoverGrace = Duration.seconds(1)
        /// How long the kernel may take to end processes after KILL.
        package var killTimeout = Duration.seconds(10)
        /// How long the rest of the output may take once every process is gone.
        package var flushing = Duration.seconds(1)
        /// The interval between checks of whether the processes are gone.
        package var poll = Duration.milliseconds(50)

        /// Whether the task runs in an application, which can only be asked to end it.
        package var isRemote = false
        /// Whether the task sends a request or messages, whose effects a stop cannot take back.
        package var isRequest = false
        /// Whether the task is a container, whose removal is awaited after it exits.
        package var isContainer = false
        /// Whether the task goes on when this node leaves, for another one to watch.
        package var outlivesNode = false
        /// Whether the task is already running, because an earlier run started it.
        package var isAdopted = false
        /// What the reason of a lost run advises.
        var lossAdvice: Reason?

        package init() {}

        package init(_ spec: JobSpec) {
            timeout = spec.timeout
            grace = spec.killGrace
            limits = spec.task.process?.limits ?? limits
            // A spec with an invalid pattern cannot be decoded.
            failureSearch = spec.task.process?.failurePattern.flatMap { text in
                ifValid { try LineSearch(text) }
            }
            if let task = spec.task.program {
                successCodes = task.successCodes.map { Int32($0) }
                skips = task.skipCodes.map { .code(Int32($0)) }
            }
            switch spec.task {
            case .http(let task):
                expectedStatus = task.expectedStatus
                isRequest = true
                skips = task.skipStatuses.map { .httpStatus($0) }
            case .shell(let task): leftovers = task.leftovers
            case .pod(let task):
                // The kubelet and `PodMachine` enforce the timeout, from the Pod's admission.
                timeout = nil
                // Kubernetes also sends KILL; the end is in doubt only after that.
                grace = (task.grace ?? grace) + .seconds(5)
                isContainer = true
                outlivesNode = true
                if spec.retries.limit > 0, spec.nodeLoss == .lost {
                    lossAdvice = Reasons.endings.podNotRetried()
                }
                killTimeout = RunMachine.forever
                poll = .seconds(1)
            case .container:
                isContainer = true
                // By then the podman calls that a stop waits for have timed out.
                lingering = Podman.timeout
                killTimeout = Podman.timeout
            // A tenant's default timeout must not decide an approval.
            case .approval(let task):
                (timeout, approvalFallback) = (task.deadline, task.otherwise)
            case .worker, .executor:
                isRemote = true
                killTimeout = RunMachine.forever
                poll = .seconds(1)
            case .message: isRequest = true
            case .sql, .ping: break
            }
        }
    }

    /// How the task itself ended.
    package enum Ending: Equatable, Sendable {
        case exit(ExitStatus)
        /// A resource limit ended the task; the reason names it.
        case limited(ExitStatus, Reason)
        /// The task failed without a status, as when a request gets no response.
        case failed(Reason)
        /// The code that ran the task decided the outcome; a `nil` failure means success.
        case judged(ExitStatus?, failure: String?)
        /// A statement returned and changed no rows, which its job treats as nothing to do.
        case noRows
        /// The state that an application reported, or that its silence implies.
        case reported(RunState, Reason?)
        /// An application confirmed that it stopped the handler; after `reported(.lost, _)`, by
        /// contrast, the handler may still be running.
        case cancelled(Reason?)
        /// A request or statement was given up, and its server may go on with the work.
        case abandoned(String)
        /// The system that ran the task stopped it at this time limit.
        case overdue(ExitStatus?, Duration)
        /// Kubernetes evicted, preempted or turned away its Pod, through no fault of the job.
        case disrupted(ExitStatus?, Reason)
        /// Its container exited, but this error kept its log and results from being read.
        case unread(ExitStatus, String)
        /// Its Pod is gone without an exit code.
        case vanished
        /// This node cannot reach the task, though another node may.
        case unreachable(String)

        /// A failure with a plain message and no reason code, such as a library's error.
        package static func failed(_ text: String) -> Self { .failed(.relaying(text)) }
    }

    /// What happened to the run.
    package enum Event: Equatable, Sendable {
        /// The run may start.
        case granted
        /// The task is under way, although it may still be waiting for a file or its program.
        case started
        /// The task was ended while it was being prepared, and will never begin.
        case startCancelled
        /// The runner restarted while an application was executing the run, which is now cancelled.
        ///
        /// This event replaces `granted` and `started`.
        case inherited
        case startFailed(String)
        /// This node has not tried to start it, for a reason that is not the job's fault.
        case declined(Reason)
        /// The main process exited, or the request is over.
        case ended(Ending)
        /// All writers have closed the task's output.
        case outputClosed
        /// Responses to ``Action/checkTree``: none of the run's processes is left, or some are.
        case treeGone
        case treeAlive
        /// The response to ``Action/nameLeftovers``: the processes' names.
        case leftovers([String])
        /// An external kill request; a `nil` grace means the job's own.
        case kill(author: String, grace: Duration?)
        /// The node's store session may have expired, so other nodes may declare the run lost.
        ///
        /// `grace` caps the delay between TERM and KILL; `nil` leaves the job's own.
        case sessionLost(grace: Duration?)
        /// The node stops; the run may go on for `grace` before it is ended.
        case shutdown(grace: Duration)
        /// Another node is to watch the run's Pod; other kinds of task ignore this.
        case handOver
        /// A previously requested wake-up, which may be stale.
        case deadlineReached
    }

    /// What the machine's owner must do, in order.
    package enum Action: Equatable, Sendable {
        case start
        /// Send the signal to every process of the run, or to its request.
        case end(EndSignal)
        /// Report whether any process of the run is left, once the main one has exited.
        case checkTree
        /// Report the names of the processes that the main one left behind.
        case nameLeftovers
        /// Let the processes that are left go on, whatever they print.
        case leave
        /// Read what is there and stop reading.
        case closeOutput
        /// A line of Rota's own for the run's log.
        case note(String)
        case wake(at: MonotonicInstant)
        /// Report the outcome and forget the run; always the last action, and emitted once.
        case finish(RunState, ExitStatus?, RunEnding)
    }
}
