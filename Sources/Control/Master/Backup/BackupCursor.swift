internal import Documents
internal import Operations
internal import Vocabulary

/// A position in a backup, which the client sends back as a string.
enum BackupCursor: Equatable {
    /// In the job list; `since` is its revision when the backup began.
    case objects(after: ObjectKey?, since: Revision)
    /// In the ledger, the store's key-value table for data such as the audit log and run totals.
    case ledger(after: String)
    case timers(after: TimerID?)
    case skips(Backup.SkipCursor)
    case runs(before: RunID?)
    /// In the middle of a long log; older runs follow it.
    case log(RunID, rest: Range<Int64>)

    var text: String {
        let value: Value =
            switch self {
            case .objects(let key, let start):
                ["in": "objects", "key": Self.value(of: key), "since": .string("\(start)")]
            case .ledger(let key): ["in": "ledger", "after": .string(key)]
            case .timers(let last):
                ["in": "timers", "job": .of(last?.job.text), "after": .of(last?.key.text)]
            case .skips(let position):
                [
                    "in": "skips", "key": Self.value(of: position.job),
                    "from": position.from.map { .integer($0.unixMilliseconds) } ?? .null,
                ]
            case .runs(let run): ["in": "runs", "run": .of(run?.text)]
            case .log(let run, let rest):
                [
                    "in": "log", "run": .string(run.text), "from": .integer(rest.lowerBound),
                    "to": .integer(rest.upperBound),
                ]
            }
        return Base64Codec.text(JSON.bytes(value))
    }

    /// Parses a string produced by ``text``; `nil` for anything else.
    init?(_ text: String) {
        guard let bytes = Base64Codec.bytes(ArraySlice(text.utf8)),
            let value = JSON.parseIfValid(bytes)
        else { return nil }
        let (key, from) = (Self.key(in: value["key"]), value["from"]?.integer)
        let run = value["run"]?.string.map { RunID($0) }
        switch value["in"]?.string {
        case "objects":
            guard let start = Revision(value["since"]?.string ?? "") else { return nil }
            self = .objects(after: key, since: start)
        case "ledger": self = .ledger(after: value.text("after"))
        case "timers":
            self = .timers(
                after: value["job"]?.string.map {
                    TimerID(TimerKey(value.text("after")), of: UID($0))
                }
            )
        case "skips":
            self = .skips(.init(job: key, from: from.map { Instant(unixMilliseconds: $0) }))
        case "runs": self = .runs(before: run)
        case "log":
            guard let run, let from, let end = value["to"]?.integer, 0 <= from, from < end else {
                return nil
            }
            self = .log(run, rest: from..<end)
        default: return nil
        }
    }

    private static func value(of key: ObjectKey?) -> Value {
        guard let key else { return .null }
        return [.string(key.tenant), .string(key.kind.rawValue), .string(key.name)]
    }

    private static func key(in value: Value?) -> ObjectKey? {
        let parts = value?.array?.compactMap(\.string) ?? []
        guard parts.count == 3, let kind = ObjectKind(rawValue: parts[1]) else { return nil }
        return ObjectKey(tenant: parts[0], kind: kind, name: parts[2])
    }
}
