import Testing
import Vocabulary

@testable import Messages

@Suite struct `Queues under a wrong clock` {
    private let dayBefore = start.advanced(by: .seconds(-86_400))

    /// A queue whose only message is to be retried after an attempt at `start`.
    ///
    /// `pause` is how long the provider has asked it to wait, if at all.
    private func putOff(for pause: Duration?) -> ChannelQueue {
        var queue = ChannelQueue()
        queue.messages = [message()]
        _ = queue.start(channel(.mail), at: start)
        var attempt = Attempt(.later, "")
        attempt.pause = pause
        _ = queue.finish(attempt, of: .mail, at: start)
        return queue
    }

    @Test func `send a new message at once, whatever time its poster had`() {
        var queue = ChannelQueue()
        queue.messages = [message()]
        // The message was posted by a member whose clock is ten minutes ahead of this one.
        #expect(queue.start(channel(.mail), at: start.advanced(by: .seconds(-600))) != nil)
    }

    @Test(arguments: [nil, Duration.seconds(60)])
    func `do not wait for the amount by which the clock was set back`(pause: Duration?) {
        var queue = putOff(for: pause)
        #expect(queue.start(channel(.mail), at: dayBefore) != nil)
    }

    @Test func `do not hold an alert for that time either`() {
        var alert = message()
        alert.alert = .init(incident: "i", kind: .failed, subject: "backup", isRecovery: false)
        var queue = ChannelQueue()
        queue.messages = [alert]
        // A policy may delay an alert by up to an hour; only a longer wait shows a wrong clock.
        #expect(queue.start(channel(.mail), at: start.advanced(by: .seconds(-3_600))) == nil)
        #expect(queue.start(channel(.mail), at: dayBefore) != nil)
    }

    @Test func `discard a pause dated in the future, so that it does not return`() {
        var queue = putOff(for: .seconds(60))
        // Trying to start removes the pause, so it is gone when the clock reaches `start` again.
        #expect(queue.isLimiterIdle(at: dayBefore))
        _ = queue.start(channel(.mail), at: dayBefore)
        #expect(queue.isLimiterIdle(at: start))
    }

    @Test func `keep the longest pause that a provider can ask for`() {
        var queue = putOff(for: .seconds(3_600))
        queue.messages.append(message("another"))
        for second in [0, 3_599] {
            #expect(queue.start(channel(.mail), at: start.advanced(by: .seconds(second))) == nil)
        }
        #expect(queue.start(channel(.mail), at: start.advanced(by: .seconds(3_600))) != nil)
    }
}
