// What is needed to copy a log whose run has ended.

package import Vocabulary

/// A complete log, without its lines.
package struct ClosedLog: Equatable, Sendable {
    /// How far back to look, from the newest log on.
    package struct Reach: Sendable {
        let age: Duration
        let count: Int
        /// The log that fills them is the last.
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
