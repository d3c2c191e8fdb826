// Which worker has a run, and until when.

package import Vocabulary

/// Lets exactly one worker start a run, and takes that worker's output and end once.
package struct WorkerLease: Sendable {
    /// After so long without a report a run is lost.
    static let silence = Duration.seconds(30)
    /// A worker gives up well before that.
    static let longest = Duration.seconds(20)
    /// A run that nobody has started goes back by itself: its node may have forgotten the offer.
    static let patience = Duration.seconds(15)

    /// How a run has ended.
    package struct End: Equatable, Sendable {
        package let state: RunState
        package let reason: String
        package var retry: Duration?
    }

    /// What a report has brought.
    package struct Outcome: Equatable, Sendable {
        package var answer = WorkAnswer.refusal
        package var output: [UInt8] = []
        package var end: End?
    }

    private let app: AppName
    private let fence: Fence
    private var received = 0
    private var cancellation: [String: Value] = [:]
    package private(set) var owner: WorkerID?
    /// When ``expiry`` is the run's end, unless a report comes first.
    package private(set) var deadline: MonotonicInstant

    package init(app: AppName, fence: Fence, at now: MonotonicInstant) {
        (self.app, self.fence, deadline) = (app, fence, now.advanced(by: Self.patience))
    }

    package var expiry: End {
        guard let owner else {
            return End(state: .returned, reason: "no worker of \(app.name) took it", retry: .zero)
        }
        return End(state: .lost, reason: "its worker \(owner.name) has gone silent")
    }

    /// Has every further answer ask the worker to stop.
    package mutating func cancel(because reason: String, grace: Duration) {
        cancellation = ["cancel": .string(reason), "grace_ms": .integer(grace.milliseconds)]
    }

    /// Takes in what `worker` tells; after an end the lease must be dropped.
    package mutating func hear(
        _ item: WorkReport.Item,
        from worker: WorkerID,
        at now: MonotonicInstant
    ) -> Outcome {
        guard worker.app == app, item.fence == fence, now < deadline else { return Outcome() }
        if owner == nil, item.state == .started, cancellation.isEmpty { owner = worker }
        guard owner?.name == worker.name else { return Outcome() }
        deadline = now.advanced(by: Self.silence)
        let output = Array(item.text.utf8.dropFirst(max(0, received - item.offset)))
        if !output.isEmpty { received = item.offset + item.text.utf8.count }
        let end = end(of: item, worker)
        return Outcome(
            answer: end == nil
                ? Value.object(cancellation).with(["go": true]) : ["go": false, "taken": true],
            output: output,
            end: end
        )
    }

    private func end(of item: WorkReport.Item, _ worker: WorkerID) -> End? {
        switch item.state {
        case .started, .running: return nil
        case .succeeded: return End(state: .succeeded, reason: "")
        case .skipped: return End(state: .skipped, reason: item.why)
        case .cancelled:
            return End(state: .lost, reason: "its worker \(worker.name) has given it up")
        case .failed:
            let why = item.why.isEmpty ? "its handler has failed" : item.why
            return End(
                state: .failed,
                reason: why + (item.retry ?? .zero < .zero ? RunRecord.finalNote : ""),
                retry: item.retry
            )
        }
    }
}
