internal import LogSink
internal import HTTPClient
internal import Messages
internal import Platform
internal import Synchronization
internal import Vocabulary

/// A request whose response is the run's output, or the asynchronous work that it started.
///
/// TERM cancels the request; KILL abandons it, whether or not the client has noticed. For
/// asynchronous work, TERM notifies the server if it provided a location.
final class HTTPRun: ProcesslessTask {
    private struct State {
        /// The run's requests; `nil` if they could not be planned.
        var plan: HTTPPlan?
        var cancel: HTTPSending.Cancellation?
        /// Whether any request has been handed to the client.
        var hasSent = false
        /// Whether a server has responded, if only with a redirect.
        var hasResponse = false
        /// Whether the response is a redirect that will be followed.
        var isRedirected = false
        var status: Int?
        var location: String?
        var bodyToMatch: [UInt8] = []
        var bodyBytes = 0
        /// The body bytes that have been received, but not yet delivered on the event loop.
        var pending = 0
        var isPaused = false
        /// Whether a 202 has arrived and the work continues on the server.
        var isWaiting = false
        /// The outcome from a callback that arrived before the response was complete.
        var early: CallbackOutcome?
        var isStopping = false
        var isOver = false
    }

    private static let matchLimit = 1 << 20
    private static let pendingLimit = 256 << 10

    private let loop: EventLoop
    private let receive: TaskReceiver
    private let http: any HTTPSending
    private let task: HTTPTask
    private let callback: CallbackAddress?
    private let beganAt = SystemClock.monotonic
    private let flowControl = TransferFlowControl()
    private let state = Mutex(State())

    /// Sends the request of `task`; events arrive after this returns.
    ///
    /// Asynchronous tasks need `callback`, at which their end is reported. `identity` holds the
    /// contents of the task's TLS files.
    init(
        _ task: HTTPTask,
        in context: TaskContext,
        identity: HTTPIdentity,
        callback: CallbackAddress?
    ) {
        loop = context.loop
        receive = context.receive
        http = context.http
        self.task = task
        self.callback = task.isAsynchronous ? callback : nil
        guard !task.isAsynchronous || callback != nil else {
            let why = "this node has no HTTP address for the callback of an asynchronous task"
            loop.call { self.finish(.failed(why)) }
            return
        }
        do throws(ValidationError) {
            let url = self.callback?.url
            let plan = try HTTPPlan(task, in: context, identity: identity, callback: url)
            state.withLock { $0.plan = plan }
            // Deferring this lets runs that start together reach the client's thread together.
            loop.call { self.sendRequest() }
        } catch {
            loop.call { self.finish(.failed(error.detail)) }
        }
    }

    func end(_ signal: EndSignal, in snapshot: ProcessSnapshot) {
        state.withLock { $0.isStopping = true }
        state.withLock { $0.cancel.take() }?()
        if signal == .terminate { cancelRemoteWorkIfStopping() }
        // Defer this, because the manager is in the middle of its actions.
        if signal == .kill { loop.call { self.finish(.failed("the request was abandoned")) } }
    }

    func isGone(in snapshot: ProcessSnapshot) -> Bool { state.withLock { $0.isOver } }

    func pauseOutput() {
        state.withLock { $0.isPaused = true }
        flowControl.close()
    }

    func resumeOutput() {
        let isFull = state.withLock { state in
            state.isPaused = false
            return state.pending > Self.pendingLimit
        }
        if !isFull { flowControl.open() }
    }

    func release() {
        state.withLock { state in
            state.isOver = true
            state.isWaiting = false
            state.bodyToMatch = []
        }
        state.withLock { $0.cancel.take() }?()
        flowControl.open()
    }

    /// Handles a callback that reports the work as finished; `false` if its token is wrong.
    ///
    /// Only the first callback counts; later ones are accepted and change nothing.
    func callback(token: String, outcome: CallbackOutcome) -> Bool {
        guard let callback, callback.isToken(token) else { return false }
        let isWaiting = state.withLock { state in
            if !state.isWaiting, state.early == nil { state.early = outcome }
            return state.isWaiting
        }
        if isWaiting { loop.call { self.finish(self.ending(by: outcome)) } }
        return true
    }
}

// MARK: The request

extension HTTPRun {
    /// Sends the plan's next request, on the event loop.
    private func sendRequest() {
        let next: HTTPCall? = state.withLock { state in
            (state.status, state.location) = (nil, nil)
            guard !state.isStopping, !state.isOver else { return nil }
            return state.plan?.request(at: SystemClock.wall)
        }
        guard var call = next else { return finish(.failed("the request was cancelled")) }
        call.flowControl = flowControl
        if let proxy = call.proxy.proxy(for: call.url) {
            addNote("sending the request through the proxy \(proxy)")
            call.note = { text in self.loop.call { self.addNote(text) } }
        }
        let cancel = http.start(call) {
            self.handle($0)
        } completion: { error in
            self.loop.call { self.requestEnded(with: error) }
        }
        state.withLock { ($0.cancel, $0.hasSent) = (cancel, true) }
    }

    /// Continues with a fallback or a redirect, or evaluates the response; on the event loop.
    private func requestEnded(with error: HTTPClientError?) {
        let (status, redirect) = state.withLock { state in
            state.cancel = nil
            return (state.status, state.isRedirected ? state.location : nil)
        }
        if var error {
            if !task.secretsInURL.isEmpty { error = error.showing(task.url) }
            let next = state.withLock { $0.isStopping ? nil : $0.plan?.fallBack(after: error.kind) }
            guard let next else {
                let isUnsent = error.kind.isBeforeSending && !state.withLock(\.hasResponse)
                return finish(.failed(Self.reason(for: error, after: status)), isUnsent: isUnsent)
            }
            addNote("\(error). Nothing was sent; trying \(next)")
            return sendRequest()
        }
        guard let status else { return finish(.failed("the response had no status")) }
        guard let redirect else { return evaluateResponse(status) }
        if let failure = state.withLock({ $0.plan?.follow(status, to: redirect) }) {
            return finish(.judged(.httpStatus(status), failure: failure))
        }
        sendRequest()
    }

    /// Explains a request that failed, possibly after its response had begun with `status`.
    private static func reason(for error: HTTPClientError, after status: Int?) -> Reason {
        if let status { return .relaying("HTTP \(status); the response was cut off: \(error)") }
        let reason = Reason.relaying("\(error)")
        guard case .broken = error.kind else { return reason }
        return reason.adding(note: Reasons.endings.requestUnanswered())
    }

    /// Adds a line to the run's log, on the event loop.
    private func addNote(_ text: String) {
        if !state.withLock({ $0.isOver }) { receive(.note(text)) }
    }

    /// Handles an event of the response, on the HTTP client's thread.
    private func handle(_ event: HTTPStreamEvent) {
        switch event {
        case .head(let status, let headers):
            let location = headers.first { $0.name == "location" }?.value
            let isRedirected = state.withLock { state in
                (state.status, state.location, state.hasResponse) = (status, location, true)
                state.isRedirected = state.plan?.isRedirected(status, location) == true
                return state.isRedirected
            }
            guard !isRedirected else { return }
            adviseOnRetry(status, retryAfter: headers.first { $0.name == "retry-after" }?.value)
        case .chunk(let bytes):
            let (isKept, isFull) = state.withLock { state -> (Bool, Bool) in
                // Discard a redirect's body, which is only for clients that do not follow it.
                guard !state.isOver, !state.isRedirected else { return (false, false) }
                state.bodyBytes += bytes.count
                state.pending += bytes.count
                if task.expectedBody != nil {
                    state.bodyToMatch += bytes.prefix(Self.matchLimit - state.bodyToMatch.count)
                }
                return (true, state.pending > Self.pendingLimit)
            }
            guard isKept else { return }
            if isFull { flowControl.close() }
            loop.call { self.deliver(bytes) }
        }
    }

    /// Reports what the response says about another attempt, in case this one fails.
    private func adviseOnRetry(_ status: Int, retryAfter: String?) {
        let advice: RetryAdvice
        let note: String
        if task.finalStatuses.contains(where: { $0.contains(status) }) {
            advice = .never
            note = "HTTP \(status) is listed in no_retry, so the run is not retried"
        } else if let wait = retryAfter.flatMap({ Duration(retryAfter: $0, at: SystemClock.wall) }),
            wait > .zero
        {
            advice = .notBefore(wait)
            note = "the server asks to wait \(DurationText.format(wait)) (Retry-After)"
        } else {
            return
        }
        loop.call {
            self.addNote(note)
            self.receive(.retry(advice))
        }
    }

    /// Passes body bytes on as output, on the event loop.
    private func deliver(_ bytes: [UInt8]) {
        let isOver = state.withLock { state in
            state.pending -= bytes.count
            return state.isOver
        }
        if !isOver { receive(.output(.out, bytes)) }
        let hasCapacity = state.withLock { !$0.isPaused && $0.pending <= Self.pendingLimit }
        if hasCapacity { flowControl.open() }
    }

    private func evaluateResponse(_ status: Int) {
        let (count, body) = state.withLock { ($0.bodyBytes, $0.bodyToMatch) }
        let milliseconds = beganAt.duration(to: SystemClock.monotonic).milliseconds
        addNote("HTTP \(status), \(count) bytes, \(milliseconds) ms")
        if task.isAsynchronous, status == 202 {
            let early = state.withLock { state in
                state.isWaiting = true
                return state.early
            }
            if let early { finish(ending(by: early)) } else { cancelRemoteWorkIfStopping() }
            return
        }
        let exit = ExitStatus.httpStatus(status)
        let expected = task.expectedStatus.isEmpty ? [200...299] : task.expectedStatus
        guard let text = task.expectedBody, expected.contains(where: { $0.contains(status) }) else {
            return finish(.exit(exit))
        }
        // The pattern was validated when the job was edited. Searching a megabyte would block the
        // loop for too long.
        Task.detached {
            let isFound = ifValid { try BytePattern(text) }?.isFound(in: body) ?? false
            let failure = "HTTP \(status); the body does not match expect_body"
            self.loop.call { self.finish(isFound ? .exit(exit) : .judged(exit, failure: failure)) }
        }
    }
}

// MARK: The end

extension HTTPRun {
    private func ending(by outcome: CallbackOutcome) -> RunMachine.Ending {
        let tail = outcome.message.isEmpty ? "" : ": \(outcome.message)"
        let failure = outcome.succeeded ? nil : "its server reported a failure\(tail)"
        return .judged(.httpStatus(202), failure: failure)
    }

    /// Asks the server to cancel its work once there is both a 202 and a request to stop.
    ///
    /// They may come in either order. The server is free to ignore the cancellation.
    private func cancelRemoteWorkIfStopping() {
        let (isDue, plan, location) = state.withLock {
            ($0.isWaiting && $0.isStopping && !$0.isOver, $0.plan, $0.location)
        }
        guard isDue, let plan else { return }
        let call = location.flatMap { plan.cancelCall(for: $0, at: SystemClock.wall) }
        Task { [self] in
            var message = "the work cannot be cancelled: its server sent no usable Location header"
            if let call {
                do throws(HTTPClientError) {
                    let status = try await http.send(call).status
                    message = "its server was asked to cancel it: HTTP \(status)"
                } catch {
                    message = "the cancel request to its server failed: \(error.showing(task.url))"
                }
            }
            loop.call { [self, message] in
                addNote(message)
                finish(.failed(message))
            }
        }
    }

    /// Ends the task, once.
    private func finish(_ ending: RunMachine.Ending, isUnsent: Bool = false) {
        guard !state.withLock({ exchange(&$0.isOver, with: true) }) else { return }
        receive(.outputClosed)
        // Stopped asynchronous work may continue on its server, so it is reported as abandoned.
        if case .failed(let why) = ending, task.isAsynchronous,
            state.withLock({ $0.isStopping && $0.hasSent })
        {
            receive(.ended(.abandoned(why.text)))
        } else {
            receive(isUnsent ? .unsent(ending) : .ended(ending))
        }
    }
}
