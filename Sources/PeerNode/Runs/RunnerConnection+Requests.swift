// The requests to a runner that have no response.

package import LogSink
internal import Runner
internal import Vocabulary

extension RunnerConnection {
    /// Ends a run that no worker has taken, so that it can be claimed again.
    func giveBack(_ run: RunID) { send(.giveBack(run), after: [run]) }

    /// Stops watching a run's Pod, so that another node can adopt it.
    func handOver(_ run: RunID) { send(.handOver(run), after: [run]) }

    /// Reports whether a run's messages were delivered.
    func settle(_ run: RunID, _ outcome: CallbackOutcome) { send(.settled(run, outcome)) }

    /// Reports what became of the rows of a run's outbox.
    func answer(_ results: OutboxMessage) { send(.outbox(results)) }

    package func prune(_ policy: LogRetention) {
        send(.prune(policy))
    }
}
