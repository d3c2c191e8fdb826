// Retries the store requests of `init` and `join`.

internal import LockLease
internal import Platform
internal import Vocabulary

/// Calls `request` up to five times, because a newly installed database responds slowly at first.
///
/// It keeps trying beyond that until `deadline`, if that is later.
func withStoreRetries<Response>(
    until deadline: MonotonicInstant = SystemClock.monotonic,
    pausing pause: Duration = .seconds(1),
    _ request: () async throws -> Response
) async throws -> Response {
    var attempt = 0
    while attempt < 4 || SystemClock.monotonic < deadline {
        attempt += 1
        do {
            return try await request()
        } catch StoreError.unavailable(let why), StoreError.unknown(let why) {
            if attempt == 1 { print("… waiting for the store: \(why)") }
            Terminal.flush()
            try await Task.sleep(for: pause)
        }
    }
    return try await request()  // The last attempt, whose error is thrown.
}
