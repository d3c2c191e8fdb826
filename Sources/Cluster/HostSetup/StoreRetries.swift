// Retries the first store request of `init` and `join`.

internal import LockLease

/// Calls `request` up to five times, because a newly installed database responds slowly at first.
func withStoreRetries<Response>(
    pausing pause: Duration = .seconds(1),
    _ request: () async throws -> Response
) async throws -> Response {
    for attempt in 1..<5 {
        do {
            return try await request()
        } catch StoreError.unavailable(let why), StoreError.unknown(let why) {
            if attempt == 1 { print("… waiting for the store: \(why)") }
            try await Task.sleep(for: pause)
        }
    }
    return try await request()
}
