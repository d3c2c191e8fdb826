// What `ActivityMonitor` and `MemberDoctor` do about calls to the store that keep failing.

internal import LockLease
internal import Platform
internal import Vocabulary

extension SimulatedNode {
    /// Asks the store; under a judge, the call is monitored and may meet the lasting fault.
    func ask(_ request: StoreRequest, answer: @escaping (StoreReply) -> Void) {
        guard world.judge != nil, let call = request.call else {
            return askWitnessed(request, answer: answer)
        }
        let failureMode = world.fault?.call == call ? world.fault?.failureMode : nil
        // A stall is a hang that the monitor does not see, so it gets no ticket.
        let ticket =
            failureMode == .stalls
            ? nil : activities.begin(.storeCall(call.rawValue), isSlow: false, at: monotonic)
        let finish = { [unowned self] (reply: StoreReply) in
            let error: String? =
                if case .failed(let error) = reply, error.isConnectivityFailure { "\(error)" } else
                { nil }
            if let ticket { activities.end(ticket, error: error, at: monotonic) }
            answer(reply)
        }
        switch failureMode {
        case nil: askWitnessed(request, answer: finish)
        case .fails: world.after(5, on: self, "fault") { finish(.failed(.unavailable("broken"))) }
        case .hangs, .stalls:
            // The call reaches the store only when the scenario's time is over.
            world.after(world.setup.length - world.now, on: self, "fault") { [unowned self] in
                askWitnessed(request, answer: finish)
            }
        }
    }

    func beginSelfChecks() {
        activities = ActivityHealth(threshold: Timings().failingActivity)
        checkItself()
    }

    private func checkItself() {
        failedSelfChecks = activities.failures(at: monotonic).isEmpty ? 0 : failedSelfChecks + 1
        world.after(Timings().selfCheck.milliseconds, on: self, "self-check") { [unowned self] in
            checkItself()
        }
    }
}
