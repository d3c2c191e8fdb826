// What the end of a lost run's log says of the run's work.

internal import LogSink
internal import Vocabulary

/// A runner closes a log when the work is over, or after a note that says why it may not be.
enum LogClosing {
    /// The note is among so many last bytes.
    private static let tailBytes = 4_096

    /// What the log leaves in doubt; `nil` if it proves the end.
    ///
    /// `read` answers `nil` if the node does not answer.
    static func doubt(
        reading read: (_ offset: Int64, _ limit: Int) async -> LogPage?
    ) async -> UnconfirmedEnd? {
        guard let head = await read(0, 1), head.isComplete else { return .nodeSilent }
        var offset = max(0, head.end - Int64(tailBytes))
        while offset < head.end {
            guard let page = await read(offset, tailBytes), page.next > offset else {
                return .nodeSilent
            }
            for stretch in page.stretches where stretch.stream == .note {
                let text = String(decoding: stretch.text, as: UTF8.self)
                if let noted = LegacyEndings.doubt(notedIn: text) { return noted }
            }
            offset = page.next
        }
        // A log whose limit has dropped its last line may have lost the note.
        return head.missing.contains(head.end - 1) ? .nodeSilent : nil
    }
}
