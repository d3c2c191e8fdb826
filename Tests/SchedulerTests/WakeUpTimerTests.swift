import Scheduler
import Testing
import Vocabulary

@Suite struct `The timer that wakes a scheduler` {
    private func time(_ milliseconds: Int) -> MonotonicInstant {
        MonotonicInstant(sinceBoot: .milliseconds(milliseconds))
    }

    @Test(arguments: [(-5, 0), (0, 0), (300, 300), (86_400_000, 1_000)])
    func `is set for the deadline, but at most a second ahead`(delay: Int, due: Int) {
        var timer = WakeUpTimer()
        #expect(timer.request(after: .milliseconds(delay), from: time(0)) == time(due))
    }

    @Test func `is replaced only by an earlier timer, and then does not fire`() {
        var timer = WakeUpTimer()
        // A request returns `nil` if the timer is already set for that time or an earlier one.
        let set = [800, 900, 800, 200].map {
            timer.request(after: .milliseconds($0), from: time(0))
        }
        #expect(set == [time(800), nil, nil, time(200)])
        let woken = [200, 800].map { timer.fire(time($0)) }
        #expect(woken == [true, false])
    }
}
