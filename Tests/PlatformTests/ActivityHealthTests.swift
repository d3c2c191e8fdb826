import Platform
import Testing
import Vocabulary

@Suite struct `The health of activities` {
    private func at(_ second: Int) -> MonotonicInstant {
        MonotonicInstant(sinceBoot: .seconds(second))
    }

    @Test func `has a fault only while failures last`() {
        let (call, loop) = (Activity.storeCall("claim"), Activity.loop("prune"))
        // The activity fails at each of `seconds`; a negative second stands for a success.
        // It is failing if an unbroken series of failures spans the threshold of 20 s. The series
        // of a store call, unlike that of a loop, is forgotten 15 s after its last failure.
        let table: [(Activity, seconds: [Int], now: Int, isFailing: Bool)] = [
            (call, [1, 11, 21], 22, true), (call, [1, 11], 22, false),
            (call, [1, 11, -12, 21], 22, false),
            (call, [1, 11, 21], 40, false), (call, [1, 100], 100, false),
            (loop, [1, 100], 200, true), (loop, [1, 100, -110], 110, false),
        ]
        for (activity, seconds, now, isFailing) in table {
            var health = ActivityHealth(threshold: .seconds(20))
            for second in seconds {
                let ticket = health.begin(activity, isSlow: false, at: at(abs(second)))
                health.end(ticket, error: second < 0 ? nil : "no", at: at(abs(second)))
            }
            #expect(
                health.failures(at: at(now))[activity] == (isFailing ? .failing(error: "no") : nil),
                "\(seconds)"
            )
            #expect(health.failureCounts[activity] == seconds.count { $0 > 0 })
        }
    }

    @Test func `sees a call that hangs beside others that succeed`() {
        var health = ActivityHealth(threshold: .seconds(20))
        // A call hangs after twice the threshold (40 s), and a slow one after 60 times (1,200 s).
        // Calls 0 and 1 are ordinary, and call 2 is slow. Call 0 hangs first, and call 2 later.
        let tickets = [false, false, true].map {
            health.begin(.storeCall("a"), isSlow: $0, at: at(0))
        }
        health.end(tickets[1], error: nil, at: at(30))
        #expect([39, 40].map { health.failures(at: at($0)).count } == [0, 1])
        health.end(tickets[0], error: nil, at: at(50))
        #expect([50, 1_200].map { health.failures(at: at($0)).count } == [0, 1])
    }

    @Test func `an item that fails does not stop the others`() async {
        var done: [Int] = []
        await #expect(throws: CancellationError.self) {
            try await [1, 2, 3].attemptEach {
                if $0 == 1 { throw CancellationError() } else { done.append($0) }
            }
        }
        #expect(done == [2, 3])
    }
}
