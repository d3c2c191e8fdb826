import Testing
import Vocabulary

@testable import LockLease

@Suite struct CommitQueueTests {
    /// A row has the limit of commits in flight, the events, and the expected history.
    ///
    /// A letter is a request for that key, X one that shares a commit with no other, and a dot the
    /// end of the oldest commit. In the history, each word is a commit. Requests are sent in order,
    /// and a further commit is sent only once as many requests wait as are in flight.
    @Test(arguments: [
        (1, "abc..", "a . bc ."),
        (1, "abXcd....", "a . b . X . cd ."),
        (2, "abcd...", "a b . cd . ."),
        (2, "aab..", "a . ab ."),
        (2, "abb...", "a b . . b ."),
        (2, "aab.cd..", "a . ab cd . ."),
    ])
    func `commits overlap only for different keys`(limit: Int, events: String, expected: String) {
        var queue = CommitQueue<String>()
        var sent: [CommitQueue<String>.Batch] = []
        var history: [String] = []
        for event in events.map(String.init) {
            if event == "." {
                queue.finish(sent.removeFirst())
                history.append(event)
            } else {
                let share = event == "X" ? 0.95 : 0.1
                queue.add(event, CommitShare(share, keys: [TimerKey(event)]))
            }
            guard let batch = queue.next(commitLimit: limit) else { continue }
            sent.append(batch)
            history.append(batch.requests.joined())
        }
        #expect(history.joined(separator: " ") == expected && queue.isIdle)
    }
}
