// A run that has ended, kept by the runner until the store has recorded its outcome.

internal import Vocabulary

/// A run's order and report; a class, since a dictionary would copy a large struct on each read.
package final class ReportedRun: Sendable {
    package let order: RunOrder
    package let report: RunReport

    init(_ report: RunReport, of order: RunOrder) {
        self.order = order
        self.report = report
    }
}
