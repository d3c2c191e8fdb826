// The four reasons for which an error may be ignored. Any other is handled, passed on or logged.
//
// None of them permits treating a failed read as one that found nothing.

/// Returns the result of `parse`, or `nil` if its input is invalid.
///
/// Use it only for parsing, decoding and validating data in memory, where the error says no more
/// than `nil` does. It has no asynchronous form, so that it cannot hide a read of the store.
@inlinable
package func ifValid<Parsed>(_ parse: () throws -> Parsed?) -> Parsed? { try? parse() }

/// Returns the result of `work`, or `nil` if it fails, for a caller that treats all failures alike.
///
/// The caller must treat `nil` as a failure: refuse, report the result as unknown, use a fallback,
/// or retry later.
@inlinable
package func ifSuccessful<Answer>(_ work: () throws -> Answer?) -> Answer? { try? work() }

/// Runs asynchronous `work` on the caller's actor, and returns its result or `nil` on failure.
package func ifSuccessful<Answer>(_ work: () async throws -> Answer?) async -> Answer? {
    try? await work()
}

/// Reads an optional extra, such as a hint, a completion or a cached value; `nil` on failure.
///
/// Use it only where the response or decision is still correct without the value.
package func ifAvailable<Extra>(_ read: () throws -> Extra?) -> Extra? { try? read() }

/// Reads an optional extra asynchronously on the caller's actor, and returns `nil` on failure.
package func ifAvailable<Extra>(_ read: () async throws -> Extra?) async -> Extra? {
    try? await read()
}

/// Runs `work` and ignores its errors, where nothing depends on its success.
///
/// Use it only for clean-up, such as a rollback after an error that is reported, and for work whose
/// failure is compensated elsewhere.
@inlinable
package func bestEffort<Unused>(_ work: () throws -> Unused) { _ = try? work() }

/// Runs asynchronous `work` on the caller's actor, and ignores its errors.
package func bestEffort<Unused>(_ work: () async throws -> Unused) async { _ = try? await work() }
