internal import LogSink
internal import Vocabulary

/// Checks whether the log of a lost run (one whose node never reported) proves that its task ended.
///
/// A runner closes a log only once the task has ended, or after noting why it may still be running.
enum LogClosing {
    /// The number of bytes at the end of the log to search for the note.
    private static let tailBytes = 4_096

    /// Returns why the run's end is unconfirmed, or `nil` if the log proves that it ended.
    ///
    /// `read` returns `nil` if the node does not respond.
    static func unconfirmedEnd(
        reading read: (_ offset: Int64, _ limit: Int) async -> LogPage?
    ) async -> UnconfirmedEnd? {
        guard let head = await read(0, 1), head.isComplete else { return .nodeSilent }
        var offset = max(0, head.end - Int64(tailBytes))
        while offset < head.end {
            guard let page = await read(offset, tailBytes), page.next > offset else {
                return .nodeSilent
            }
            for segment in page.segments where segment.stream == .note {
                let text = String(decoding: segment.text, as: UTF8.self)
                if let noted = LegacyEndings.unconfirmedEnd(recordedIn: text) { return noted }
            }
            offset = page.next
        }
        // A log whose limit has dropped its last line may have lost the note.
        return head.missing.contains(head.end - 1) ? .nodeSilent : nil
    }
}
