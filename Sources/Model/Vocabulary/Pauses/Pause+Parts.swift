// Concurrent pauses, each with its own owner; a job runs again when all of them have ended.

extension Pause {
    /// The source of a pause; a user can end any pause, and every other owner only its own.
    package struct Owner: Hashable, Sendable {
        package enum Kind: String, CaseIterable, Sendable {
            /// A person or script, through Rota's own API.
            case user
            /// A client of the Dkron or XXL-JOB API.
            case client
            /// The pause of a whole app.
            case app
            /// An app's code, which no longer declares the job.
            case code
            /// A maintenance window.
            case window
        }

        package static let user = Self(.user)

        package var kind: Kind
        /// The name of the app or the id of the window; otherwise empty.
        package var name: String

        package init(_ kind: Kind, name: String = "") {
            self.kind = kind
            self.name = name
        }
    }

    /// One owner's pause; users can have several, which differ in their reasons.
    package struct Part: Hashable, Sendable {
        package var owner: Owner
        package var reason: String
        /// The end of this pause; `nil` if it lasts until the job is resumed.
        package var until: Instant?
        /// Whether the scheduled times that it skips are run after its end.
        package var catchesUp = false

        package init(owner: Owner = .user, reason: String, until: Instant? = nil) {
            self.owner = owner
            self.reason = reason
            self.until = until
        }

        /// Whether the reason equals `text`, ignoring line breaks.
        package func hasReason(_ text: String) -> Bool {
            LegacyPauseText.inOneLine(reason) == LegacyPauseText.inOneLine(text)
        }

        /// Whether `other` has the same owner and reason, regardless of its end.
        package func isSame(as other: Self) -> Bool {
            owner == other.owner && hasReason(other.reason)
        }
    }
}

extension Pause.Part {
    /// The pause set when a client of another scheduler's API disables the job.
    package static let disabledByClient = Self(owner: .init(.client), reason: "disabled")

    /// The pause set on each job when `app` is paused as a whole.
    package static func ofApp(_ app: String) -> Self {
        Self(owner: .init(.app, name: app), reason: "the app \(app) is paused")
    }

    /// The pause set when the code of `app` no longer declares the job.
    package static func undeclared(by app: String) -> Self {
        Self(owner: .init(.code, name: app), reason: "the code of \(app) no longer names it")
    }

    package static func ofWindow(
        _ id: String,
        reason: String,
        until: Instant,
        catchesUp: Bool
    ) -> Self {
        let label = "(window \(id)" + (catchesUp ? ", catches up)" : ")")
        let text = reason.isEmpty ? label : "\(reason) \(label)"
        var part = Self(owner: .init(.window, name: id), reason: text, until: until)
        part.catchesUp = catchesUp
        return part
    }
}

extension Job {
    /// Whether the job is paused because its app's code no longer declares it.
    package var isUndeclared: Bool { pause?.parts.contains { $0.owner.kind == .code } == true }
}
