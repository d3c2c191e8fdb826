// Records events for the runs that a store call starts, ends or skips.

internal import Vocabulary

extension StoreModel {
    /// Adds `event` to the batch of the current call, which will be counted as one write.
    mutating func emit(_ event: RunEvent) {
        let event = event.withoutValues
        let commit = counters.writes + 1
        if events.last?.position.commit == commit {
            events[events.count - 1].events.append(event)
        } else {
            let position = EventPosition(epoch: epoch, commit: commit)
            events.append(RunEventBatch(position: position, at: now, events: [event]))
        }
    }

    /// Updates what follows a run, such as a retry, in the end event that this call emitted.
    mutating func amend(endOf id: RunID, to consequence: RunConsequence) {
        guard let batch = events.indices.last else { return }
        for index in events[batch].events.indices.reversed() {
            guard case .ended(let run, _) = events[batch].events[index], run.id == id else {
                continue
            }
            events[batch].events[index] = .ended(run, consequence)
            return
        }
    }
}

extension RunEvent {
    /// The event without the run's inputs and results, which no reader of events needs.
    fileprivate var withoutValues: Self {
        func bare(_ run: RunRecord) -> RunRecord { modified(run) { $0.values = RunValues() } }
        return switch self {
        case .claimed(let run): run.values.isEmpty ? self : .claimed(bare(run))
        case .ended(let run, let consequence):
            run.values.isEmpty ? self : .ended(bare(run), consequence)
        case .skipped: self
        }
    }
}
