/// The order and report of an ended run, kept until the store has recorded its outcome.
///
/// It is a class, since a dictionary would copy a large struct on each read.
package final class ReportedRun: Sendable {
    package let order: RunOrder
    package let report: RunReport

    init(_ report: RunReport, of order: RunOrder) {
        self.order = order
        self.report = report
    }
}
