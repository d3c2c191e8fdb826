// Why something that was asked for cannot be done, in words for whoever asked.

/// A refusal: what is wrong, where, and what to do instead.
package struct Problem: Error, Equatable, Sendable {
    /// The closed list of refusals.
    package enum Kind: String, CaseIterable, Sendable {
        case notSignedIn = "not-signed-in"
        case notAllowed = "not-allowed"
        case notFound = "not-found"
        case method = "method"
        case badRequest = "bad-request"
        case conflict = "conflict"
        case revisionExpired = "rev-expired"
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

    /// One fault in what was sent.
    package struct Fault: Equatable, Sendable {
        /// A JSON pointer, such as `#/spec/schedule`.
        package let pointer: String
        package let reason: Reason

        package init(pointer: String, _ reason: Reason) {
            self.pointer = pointer.cut(to: Problem.textBytes)
            self.reason = reason.cut(to: Problem.textBytes)
        }

        package var detail: String { reason.text }
    }

    /// So many faults are told; whoever looks for faults stops at one more.
    package static let faultLimit = 100
    /// The most bytes of each text of a refusal, which may quote what was sent.
    package static let textBytes = 4_096
    private static let moreFaults = Fault(pointer: "#", Reasons.faults.moreFaults(faultLimit))

    package let kind: Kind
    /// What happened, with the value.
    package let reason: Reason
    /// What to type or write next; empty if nothing helps.
    package let hint: String
    package let faults: [Fault]
    /// Members beyond the standard ones, such as the current version of what has changed.
    package let extra: [String: Value]

    /// For a reason whose kind of refusal varies; all others are made by a ``Refusal``.
    package init(
        _ kind: Kind,
        _ reason: Reason,
        hint: String = "",
        faults: [Fault] = [],
        extra: [String: Value] = [:]
    ) {
        self.kind = kind
        self.reason = reason.cut(to: Self.textBytes)
        self.hint = hint.cut(to: Self.textBytes)
        self.faults =
            faults.count > Self.faultLimit
            ? Array(faults.prefix(Self.faultLimit)) + [Self.moreFaults] : faults
        self.extra = extra
    }

    /// The sentence of its reason.
    package var detail: String { reason.text }
}

extension Problem {
    /// The same with these faults in place of its own.
    package func with(faults: [Fault]) -> Self {
        Self(kind, reason, hint: hint, faults: faults, extra: extra)
    }

    /// The same with one fault at `pointer`, which without a `fault` says what the refusal says.
    package func at(_ pointer: String, _ fault: Reason? = nil) -> Self {
        with(faults: [Fault(pointer: pointer, fault ?? reason)])
    }

    /// The same with these members beyond the standard ones.
    package func with(extra: [String: Value]) -> Self {
        Self(kind, reason, hint: hint, faults: faults, extra: extra)
    }

    /// The same with the pointers below `place` below `other`: where the caller has what is wrong.
    package func moved(from place: String, to other: String) -> Self {
        with(
            faults: faults.map { fault in
                guard fault.pointer.hasPrefix(place) else { return fault }
                return Fault(pointer: other + fault.pointer.dropFirst(place.count), fault.reason)
            }
        )
    }

    /// The refusal of one field of a request.
    package static func field(_ name: String, _ fault: Reason) -> Self {
        Self(.fieldInvalid, Reasons.faults.atField(name, fault)).at("#/\(name)", fault)
    }

    /// The refusal that says one fault as a whole sentence.
    package static func fault(
        _ fault: Reason,
        at pointer: String,
        as kind: Kind = .fieldInvalid
    ) -> Self {
        Self(kind, Reasons.faults.oneFault(fault)).at(pointer, fault)
    }

    /// The refusal of somebody who asks too often, and has to `wait`.
    package static func tooOften(_ why: Reason, wait: Duration) -> Self {
        let seconds = Int(max(1, (wait.milliseconds + 999) / 1_000))
        return Refusals.general.tooOften(why, seconds).with(extra: ["retry_after": .of(seconds)])
    }

    /// The refusal of what is not there; `kind` is a noun of `rota`, such as `job` or `run`.
    package static func noSuch(_ kind: String, _ name: String) -> Self {
        Refusals.general.noSuchObject(kind, name, nil, nil)
    }
}

extension Problem: CustomStringConvertible {
    package var description: String { detail }
}
