// The result of one check of `rota doctor`.

package import Operations
package import Vocabulary

/// What one check has found, and what mends it.
package struct Finding: Equatable, Sendable {
    /// What is checked.
    package enum Check: String, Sendable {
        case settings, members, versions, ports, clock, tzdata, store, replica
        case certificate, session, runner, cgroups, disk, courier
    }

    package enum Status: String, Sendable {
        case ok = "OK"
        /// Jobs run, but somebody should look.
        case warn = "WARN"
        case fail = "FAIL"
    }

    package let check: Check
    package let status: Status
    package let detail: String
    /// What to type, on the member's host; empty if all is well.
    package let mend: String

    package static func ok(_ check: Check, _ detail: String) -> Self {
        Self(check: check, status: .ok, detail: detail, mend: "")
    }

    package static func warn(_ check: Check, _ detail: String, mend: String) -> Self {
        Self(check: check, status: .warn, detail: detail, mend: mend)
    }

    package static func fail(_ check: Check, _ detail: String, mend: String) -> Self {
        Self(check: check, status: .fail, detail: detail, mend: mend)
    }

    /// What holds up all messages fails, and what one tenant lacks is a warning.
    package static func of(_ trouble: CourierTrouble) -> Self {
        guard let tenant = trouble.tenant else {
            return .fail(.courier, trouble.what, mend: trouble.hint)
        }
        return .warn(.courier, "tenant \(tenant): \(trouble.what)", mend: trouble.hint)
    }
}

extension [Finding] {
    /// As the API has them; `member` is empty for the cluster as a whole.
    package func values(of member: String) -> [Value] {
        map {
            [
                "member": .string(member), "check": .string($0.check.rawValue),
                "status": .string($0.status.rawValue), "detail": .string($0.detail),
                "mend": .string($0.mend),
            ]
        }
    }
}
