// The mappings of a job that may be written as one of their fields alone.

internal import Fields
package import Vocabulary

extension JobSpec {
    /// For each such mapping, the field that its short form is: `retries: 3` is its `limit`.
    ///
    /// Whoever changes one field of a spec has to write the short form out first, or loses it.
    package static let shortForms = [
        TaskKind.shell.rawValue: ShellTask.name(of: \.command),
        name(of: \.retries): RetryPolicy.name(of: \.limit),
    ]
}
