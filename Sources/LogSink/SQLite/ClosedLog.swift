package import Vocabulary

/// A complete log without its lines: the metadata needed to copy it.
package struct ClosedLog: Equatable, Sendable {
    /// Limits on the age, number and total size of the logs that are asked for.
    package struct Limits: Sendable {
        let age: Duration
        let count: Int
        /// The limit on total size; the oldest selected log may cross it.
        let bytes: Int

        package init(age: Duration, count: Int, bytes: Int) {
            self.age = age
            self.count = count
            self.bytes = bytes
        }
    }

    package let run: RunID
    package let job: UID
    /// The retention that the log was opened with.
    package let keep: Retention
}
