// Decides whether an error before a start belongs to the job or to the host.
//
// It is the host's if the host has run out of something, or if a trial start fails as well. The run
// is then given back, and the node claims nothing until a trial start succeeds.

internal import Platform
internal import Vocabulary

/// What the runner knows of its host's ability to start tasks.
struct HostFitness {
    /// A run that never began, and what it becomes if the host is not at fault.
    typealias Suspect = (run: RunID, failure: RunMachine.Event)

    let trial: TrialStart
    /// Why the host can start no tasks; `nil` while it can.
    var error: String?
    /// Whether the journal has failed, so that the next trial has to write to its disk.
    var isJournalInDoubt = false
    /// The runs that wait for the next trial.
    var suspects: [Suspect] = []
    var isTrying = false
    var isRetryArmed = false
    /// Tells the node of each change of ``error``.
    var report: @Sendable (String?) -> Void = { _ in }
}

extension RunManager {
    private static let trialInterval = Duration.seconds(1)

    /// Returns once a trial start has shown whether this host can start tasks.
    package func checkHost() async {
        tryStart()
        await poll(until: SystemClock.monotonic + .seconds(5), every: .milliseconds(1)) {
            !fitness.isTrying
        }
    }

    /// Ends a run that could not be started.
    func failStart(of run: RunID, with error: SpawnError) {
        guard !error.isShortageOfHost else { return giveBack(run, forHostError: "\(error)") }
        judgeByTrial(run, otherwise: .startFailed("\(error)"))
    }

    /// Gives back a run that never began if a trial start fails, and otherwise passes it `failure`.
    func judgeByTrial(_ run: RunID, otherwise failure: RunMachine.Event) {
        fitness.suspects.append((run, failure))
        tryStart()
    }

    /// Tells the node to stop claiming runs, and then gives `run` back.
    func giveBack(_ run: RunID, forHostError error: String, as reason: Reason? = nil) {
        record(hostError: error)
        handle(.declined(reason ?? Reasons.endings.hostCannotStart(error)), for: run)
    }

    private func tryStart() {
        guard !fitness.isTrying else { return }
        fitness.isTrying = true
        let trial = fitness.trial
        let checksJournal = exchange(&fitness.isJournalInDoubt, with: false)
        let suspects = exchange(&fitness.suspects, with: [])
        do throws(SystemError) {
            try BlockingCalls.start { [loop, weak self] in
                let error = trial.failure(checkingJournal: checksJournal)
                loop.call { [weak self] in
                    self?.assumeIsolated {
                        $0.finishTrial(of: suspects, checksJournal, error: error)
                    }
                }
            }
        } catch {
            schedule { $0.finishTrial(of: suspects, checksJournal, error: "\(error)") }
        }
    }

    private func finishTrial(
        of suspects: [HostFitness.Suspect],
        _ wasJournalInDoubt: Bool,
        error: String?
    ) {
        fitness.isTrying = false
        if error != nil, wasJournalInDoubt { fitness.isJournalInDoubt = true }
        // A journal that has failed since this trial began needs another one.
        record(hostError: error ?? (fitness.isJournalInDoubt ? fitness.error : nil))
        let refusal = error.map { RunMachine.Event.declined(Reasons.endings.hostCannotStart($0)) }
        for (run, failure) in suspects { handle(refusal ?? failure, for: run) }
        if !fitness.suspects.isEmpty { tryStart() }
    }

    private func record(hostError error: String?) {
        if exchange(&fitness.error, with: error) != error { fitness.report(error) }
        guard error != nil, !fitness.isRetryArmed else { return }
        fitness.isRetryArmed = true
        schedule(after: Self.trialInterval) { manager in
            manager.fitness.isRetryArmed = false
            manager.tryStart()
        }
    }
}
