// Supports message tasks, whose runs stay open until the node has sent their mail or chat messages.

internal import Vocabulary

extension RunManager {
    var sender: Sender {
        let mailer = Mailer(host: host, loop: loop) { [weak self] process, isRunning in
            self?.assumeIsolated {
                if isRunning {
                    $0.processes.mailers.insert(process)
                } else {
                    $0.processes.mailers.remove(process)
                }
            }
        }
        return Sender(host: host, mailer: mailer)
    }

    /// What runs have asked of the node, and still await the outcome of.
    var unansweredRequests: [RunnerEvent] {
        runs.values.compactMap {
            ($0.task as? MessageRun)?.waiting.map(RunnerEvent.messages)
                ?? ($0.task as? SQLRun)?.pendingBatch.map(RunnerEvent.outbox)
        }
    }

    /// Passes on the delivery outcome that the node reported for the messages of `run`.
    func settle(_ run: RunID, _ outcome: CallbackOutcome) {
        (runs[run]?.task as? MessageRun)?.settle(outcome)
    }
}
