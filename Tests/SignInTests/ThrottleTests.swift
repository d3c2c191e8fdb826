import Testing
import Vocabulary

@testable import SignIn

@Suite struct `Guessing passwords` {
    @Test func `gets slower up to a bound, and hardly delays the owner`() {
        var (throttle, now, waits) = (
            AttemptThrottle(), MonotonicInstant(sinceBoot: .zero), [Int64]()
        )
        // After five free attempts, refused and admitted ones alternate. The last is admitted, so
        // the name's longest wait of ten seconds has just begun.
        for _ in 1...101 {
            guard let wait = throttle.attempt("ada", from: "thief", at: now) else { continue }
            waits.append(wait.components.seconds)
            now = now.advanced(by: wait)
        }
        #expect(waits.prefix(4) == [1, 2, 4, 8] && waits.max() == 300)
        // The owner, at another address, waits far less than the thief; other users do not wait.
        #expect(throttle.attempt("ada", from: "home", at: now) == .seconds(10))
        #expect(throttle.attempt("bob", from: "home", at: now) == nil)
    }
}
