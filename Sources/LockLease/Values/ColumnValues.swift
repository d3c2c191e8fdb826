// The values that the SQL stores use in their columns for job policies and exit statuses.

package import Vocabulary

extension OverlapPolicy {
    package var columnValue: String {
        switch self {
        case .forbid: "forbid"
        case .queue: "queue"
        case .allow: "allow"
        case .replace: "replace"
        }
    }

    /// The most concurrent runs under `allow`; `nil` if unlimited, and for the other policies.
    package var limit: Int? { if case .allow(let limit) = self { limit } else { nil } }

    init?(columnValue: String, limit: Int?) {
        switch columnValue {
        case "forbid": self = .forbid
        case "queue": self = .queue
        case "allow": self = .allow(limit: limit)
        case "replace": self = .replace
        default: return nil
        }
    }
}

extension NodeLossPolicy {
    /// How often a run is retried after its node is lost; `nil` (NULL) for `lost`, 0 for `never`.
    package var columnValue: Int64? { self == .lost ? nil : Int64(limit) }

    package init(columnValue: Int64?) {
        self = columnValue.map { $0 == 0 ? .never : .retry(limit: Int($0)) } ?? .lost
    }
}

extension ExitStatus {
    package var columns: (kind: String, number: Int64) {
        switch self {
        case .code(let code): ("code", Int64(code))
        case .signal(let number): ("signal", Int64(number))
        case .httpStatus(let status): ("http", Int64(status))
        }
    }

    init?(kind: String?, number: Int64) {
        switch kind {
        case "code": self = .code(Int32(clamping: number))
        case "signal": self = .signal(Int32(clamping: number))
        case "http": self = .httpStatus(Int(number))
        default: return nil
        }
    }
}

extension SkipRange {
    /// The reason as it is stored: its name, and after a space the author, if there is one.
    package var storedReason: String { reason.rawValue + (author.map { " \($0)" } ?? "") }

    /// Returns `nil` if the reason is unknown to this release.
    init?(from: Instant, through: Instant, count: Int, storedReason: String) {
        let parts = storedReason.utf8.split(separator: 0x20, maxSplits: 1).map {
            String(decoding: $0, as: UTF8.self)
        }
        guard let reason = parts.first.flatMap(SkipReason.init) else { return nil }
        self.init(from: from, through: through, count: count, reason: reason)
        author = parts.dropFirst().first
    }
}
