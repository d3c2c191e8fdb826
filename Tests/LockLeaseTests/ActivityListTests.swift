// The list of all that is monitored, each entry of which the end-to-end tests make fail and hang.

import LockLease
import Platform
import TestSupport
import Testing

@Test func `the recorded list of activities is complete`() throws {
    let calls = StoreCall.allCases.map { "call \($0.rawValue) \($0.isSlow ? "slow" : "quick")\n" }
    let loops = BackgroundLoop.allCases.map {
        "loop \($0.rawValue) \($0.isSlow ? "slow" : "quick")\n"
    }
    try expectGolden((calls + loops).joined(), named: "activities.txt")
}
