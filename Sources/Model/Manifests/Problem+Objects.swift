// Refusals that concern objects and runs of any kind.

package import Vocabulary

extension Problem {
    /// The refusal of a store write that was based on data that has changed concurrently.
    package static let concurrentChange = Problems.objects.concurrentChange()

    /// The refusal for a run that does not exist or belongs to another tenant.
    package static func noSuchRun(_ id: RunID) -> Self {
        .noSuch("run", id.text)
    }
}
