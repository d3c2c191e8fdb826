import LockLease
import Testing

@testable import HostSetup

@Suite struct `The first request to a store` {
    /// A request is tried five times if its error may be temporary.
    @Test(arguments: [
        (StoreError.unavailable("slow"), 5), (.unknown("cut"), 5), (.corrupt("x"), 1),
    ])
    func `is retried only while the error may be temporary`(error: StoreError, tries: Int) async {
        var count = 0
        await #expect(throws: error) {
            try await withStoreRetries(pausing: .zero) {
                count += 1
                throw error
            }
        }
        #expect(count == tries)
    }
}
