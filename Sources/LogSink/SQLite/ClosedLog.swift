// What is needed to copy a log whose run has ended.

package import Vocabulary

/// A complete log, without its lines.
package struct ClosedLog: Equatable, Sendable {
    package let run: RunID
    package let job: UID
    /// What it was opened with.
    package let keep: Retention
}
