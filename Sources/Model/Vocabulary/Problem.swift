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
        package let detail: String

        package init(pointer: String, detail: String) {
            self.pointer = pointer.cut(to: Problem.textBytes)
            self.detail = detail.cut(to: Problem.textBytes)
        }
    }

    /// So many faults are told; whoever looks for faults stops at one more.
    package static let faultLimit = 100
    /// The most bytes of each text of a refusal, which may quote what was sent.
    package static let textBytes = 4_096
    private static let moreFaults = Fault(
        pointer: "#",
        detail: "there are more than \(faultLimit) faults; mend these first"
    )

    package let kind: Kind
    /// What happened, with the value.
    package let detail: String
    /// What to type or write next; empty if nothing helps.
    package let hint: String
    package let faults: [Fault]
    /// Members beyond the standard ones, such as the current version of what has changed.
    package let extra: [String: Value]

    package init(
        _ kind: Kind,
        _ detail: String,
        hint: String = "",
        faults: [Fault] = [],
        extra: [String: Value] = [:]
    ) {
        self.kind = kind
        self.detail = detail.cut(to: Self.textBytes)
        self.hint = hint.cut(to: Self.textBytes)
        self.faults =
            faults.count > Self.faultLimit
            ? Array(faults.prefix(Self.faultLimit)) + [Self.moreFaults] : faults
        self.extra = extra
    }
}

extension Problem {
    /// The same with the pointers below `place` below `other`: where the caller has what is wrong.
    package func moved(from place: String, to other: String) -> Self {
        Self(
            kind,
            detail,
            hint: hint,
            faults: faults.map { fault in
                guard fault.pointer.hasPrefix(place) else { return fault }
                let rest = fault.pointer.dropFirst(place.count)
                return Fault(pointer: other + rest, detail: fault.detail)
            },
            extra: extra
        )
    }

    /// The refusal of one field of a request.
    package static func field(_ name: String, _ detail: String) -> Self {
        Self(
            .fieldInvalid,
            "\(name): \(detail)",
            faults: [Fault(pointer: "#/\(name)", detail: detail)]
        )
    }

    /// The refusal of somebody who asks too often, and has to `wait`.
    package static func tooOften(_ detail: String, wait: Duration) -> Self {
        let seconds = max(1, (wait.milliseconds + 999) / 1_000)
        return Self(
            .rateLimited,
            detail,
            hint: "again in \(seconds) s",
            extra: ["retry_after": .integer(seconds)]
        )
    }
}
