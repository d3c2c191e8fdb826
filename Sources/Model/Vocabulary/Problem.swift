/// The refusal of a request: what is wrong, where, and what to do instead.
package struct Problem: Error, Equatable, Sendable {
    /// The category of a refusal, which determines its HTTP status.
    package enum Kind: String, CaseIterable, Sendable {
        case notSignedIn = "not-signed-in"
        case notAllowed = "not-allowed"
        case notFound = "not-found"
        case method = "method"
        case badRequest = "bad-request"
        case conflict = "conflict"
        /// The requested revision is older than the history that is still kept.
        case revisionExpired = "rev-expired"
        /// The object is no longer at the version that the request expects.
        case changed = "changed"
        case tooLarge = "too-large"
        case mediaType = "media-type"
        case fieldInvalid = "field-invalid"
        case scheduleInvalid = "schedule-invalid"
        case nameTaken = "name-taken"
        case preconditionNeeded = "precondition-needed"
        case nodeDown = "node-down"
        case unavailable = "unavailable"
        case storageFull = "storage-full"
        case range = "range"
        case quota = "quota"
        case rateLimited = "rate-limited"
    }

    package typealias FieldDetail = FieldError

    /// The maximum number of errors reported; validation stops after finding one more.
    package static let errorLimit = 100
    /// The size limit in bytes for each string of a refusal, since it may quote the request.
    package static let textBytes = 4_096

    package let kind: Kind
    /// The explanation of the refusal, including the values involved.
    package let reason: Reason
    /// A suggested command or fix; empty if there is none.
    package let hint: String
    package private(set) var errors: [FieldError]
    /// Extension members, such as the current version of an object that has changed.
    package let extra: [String: Value]

    /// Creates a problem for a reason whose kind varies; otherwise use a ``ProblemType``.
    package init(
        _ kind: Kind,
        _ reason: Reason,
        hint: String = "",
        errors: [FieldError] = [],
        extra: [String: Value] = [:]
    ) {
        self.kind = kind
        self.reason = reason.truncated(to: Self.textBytes)
        self.hint = hint.truncated(to: Self.textBytes)
        self.errors = Array(errors.prefix(Self.errorLimit))
        self.extra = extra
        guard errors.count > Self.errorLimit else { return }
        self.errors.append(FieldError(pointer: "#", Reasons.validation.moreErrors(Self.errorLimit)))
    }

    package var detail: String { reason.text }
}

extension Problem {
    package func with(errors: [FieldError]) -> Self {
        Self(kind, reason, hint: hint, errors: errors, extra: extra)
    }

    /// Returns a copy with one error at `pointer`; `cause` defaults to the refusal's own reason.
    package func at(_ pointer: String, _ cause: Reason? = nil) -> Self {
        with(errors: [FieldError(pointer: pointer, cause ?? reason)])
    }

    package func with(extra: [String: Value]) -> Self {
        Self(kind, reason, hint: hint, errors: errors, extra: extra)
    }

    /// Returns a copy with `prefix` replaced by `other` in its pointers, to match the input.
    package func rebased(from prefix: String, to other: String) -> Self {
        let rebased = errors.map { cause in
            guard cause.pointer.hasPrefix(prefix) else { return cause }
            return FieldError(pointer: other + cause.pointer.dropFirst(prefix.count), cause.reason)
        }
        return with(errors: rebased)
    }

    package static func field(_ name: String, _ cause: Reason) -> Self {
        Self(.fieldInvalid, Reasons.validation.atField(name, cause)).at("#/\(name)", cause)
    }

    /// Returns a refusal whose message is one error, written as a full sentence.
    package static func invalid(
        _ cause: Reason,
        at pointer: String,
        as kind: Kind = .fieldInvalid
    ) -> Self {
        Self(kind, Reasons.validation.singleError(cause)).at(pointer, cause)
    }

    /// Returns a rate limit refusal that asks the caller to retry after `wait`.
    package static func rateLimited(_ why: Reason, wait: Duration) -> Self {
        let seconds = Int(max(1, (wait.milliseconds + 999) / 1_000))
        return Problems.general.rateLimited(why, seconds).with(extra: ["retry_after": .of(seconds)])
    }

    /// Returns a not-found refusal; `kind` is a noun of `rota`, such as `job` or `run`.
    package static func noSuch(_ kind: String, _ name: String) -> Self {
        Problems.general.noSuchObject(kind, name, nil, nil)
    }
}

extension Problem: CustomStringConvertible {
    package var description: String { detail }
}
