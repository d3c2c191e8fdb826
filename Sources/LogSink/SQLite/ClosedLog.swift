// What is needed to copy a log whose run has ended.

package import Vocabulary

/// A complete log, without its lines.
package struct ClosedLog: Equatable, Sendable {
    /// Limits on the age, number and total size of the logs that are asked for.
    package struct Reach: Sendable {
        let age: Duration
        let count: Int
        /// The oldest log that is taken may go beyond it.
        let bytes: Int

        package init(age: Duration, count: Int, bytes: Int) {
            self.age = age
            self.count = count
            self.bytes = bytes
        }
    }

    package let run: RunID
    package let job: UID
    /// What it was opened with.
    package let keep: Retention
}
