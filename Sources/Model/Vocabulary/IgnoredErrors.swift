// The four reasons for which an error may be ignored. Any other is handled, passed on or logged.
//
// None of them permits taking a read that failed for one that found nothing.

/// What `parse` makes of its input, or `nil` if the input is not of that form.
///
/// Only for parsing, decoding and checking what is in memory, where the error says no more than
/// `nil` does. It has no asynchronous form, so that it cannot hide a read of the store.
@inlinable
package func ifValid<Parsed>(_ parse: () throws -> Parsed?) -> Parsed? { try? parse() }

/// The result of `work`, or `nil` if it has failed, for a caller that handles all failures alike.
///
/// The caller must act on `nil` as a failure: it refuses, says that it does not know, goes another
/// way to the same end, or tries again later.
@inlinable
package func ifSuccessful<Answer>(_ work: () throws -> Answer?) -> Answer? { try? work() }

/// The same for asynchronous work, which runs on the caller's actor.
package func ifSuccessful<Answer>(_ work: () async throws -> Answer?) async -> Answer? {
    try? await work()
}

/// An optional extra, such as a hint, a completion or a cached value; `nil` if it cannot be had.
///
/// Only where the answer or the decision is still right without it.
package func ifAvailable<Extra>(_ read: () throws -> Extra?) -> Extra? { try? read() }

/// The same for an asynchronous read, which runs on the caller's actor.
package func ifAvailable<Extra>(_ read: () async throws -> Extra?) async -> Extra? {
    try? await read()
}

/// Does `work` on whose success nothing depends.
///
/// Only for clean-up, such as a rollback after the error that is reported, and for work that
/// something else makes up for.
@inlinable
package func bestEffort<Unused>(_ work: () throws -> Unused) { _ = try? work() }

/// The same for asynchronous work, which runs on the caller's actor.
package func bestEffort<Unused>(_ work: () async throws -> Unused) async { _ = try? await work() }
