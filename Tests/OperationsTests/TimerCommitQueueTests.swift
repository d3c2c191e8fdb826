import LockLease
import Testing
import Vocabulary

@testable import Operations

@Suite struct TimerCommitQueueTests {
    /// A letter is a request for that key, and a dot is the end of the oldest commit.
    @Test(arguments: [
        (1, "abc..", "a . bc ."),
        (2, "abcd...", "a b . cd . ."),
        (2, "aab..", "a . ab ."),
        (2, "abb...", "a b . . b ."),
        (2, "aab.cd..", "a . ab cd . ."),
    ])
    func `commits overlap only for different keys`(limit: Int, events: String, expected: String) {
        var queue = TimerCommitQueue<String>()
        var sent: [TimerCommitQueue<String>.Batch] = []
        var history: [String] = []
        for event in events.map(String.init) {
            if event == "." {
                queue.finish(sent.removeFirst())
                history.append(event)
            } else {
                queue.add([TimerChange(.cancel, TimerKey(event))], for: event)
            }
            guard let batch = queue.next(commitLimit: limit) else { continue }
            sent.append(batch)
            history.append(batch.requests.map { $0.waiter }.joined())
        }
        #expect(history.joined(separator: " ") == expected && queue.isIdle)
    }
}
