// Records as the documents that people and programs see.

internal import Verdicts
internal import CronEval
internal import Documents
internal import LockLease
internal import Manifests
internal import Vocabulary

/// Makes API documents from records.
enum Views {
    static func job(_ record: ObjectRecord, _ job: Job, status: Value) -> Value {
        [
            "kind": "job", "tenant": .string(record.key.tenant), "name": .string(record.key.name),
            "uid": .string(record.uid.text), "version": .integer(record.version.rawValue),
            "rev": .string(record.revision.description),
            "created": .string(record.createdAt.description),
            "updated": .string(record.updatedAt.description),
            "updated_by": .string(record.author), "spec": JobDocument.encodeSpec(job.spec),
            "status": status,
        ]
    }

    static func calendar(_ record: ObjectRecord, _ spec: CalendarSpec, status: Value) -> Value {
        [
            "kind": "calendar", "tenant": .string(record.key.tenant),
            "name": .string(record.key.name), "uid": .string(record.uid.text),
            "version": .integer(record.version.rawValue),
            "rev": .string(record.revision.description),
            "created": .string(record.createdAt.description),
            "updated": .string(record.updatedAt.description),
            "updated_by": .string(record.author), "spec": CalendarDocument.encodeSpec(spec),
            "status": status,
        ]
    }

    /// When a job is due, in words; a job with a schedule and none compiled lacks a calendar
    /// or its time zone.
    static func words(
        of job: Job,
        _ schedule: Schedule?,
        in language: Language = .english
    ) -> String {
        if job.spec.isFollower { return "after \(job.spec.flow.afterWords)" }
        if case .ping(let task) = job.spec.task {
            return "expects pings: "
                + (task.schedule ?? "every \(DurationText.format(task.period))")
        }
        guard job.spec.schedule != nil else { return "only by hand" }
        let use = job.spec.rules.calendar
        guard let schedule else {
            guard let use else {
                let lack = ZonePackage.words(lacking: job.spec.timeZone)
                return "nobody can tell here: this master \(lack)"
            }
            return "not due: \(use.names.joined(separator: " or ")) is missing"
        }
        let words = schedule.words(in: language)
        guard let use else { return words }
        return switch language {
        case .english: "\(words), \(use.words)"
        case .chinese: "\(words)，按日历 \(use.names.joined(separator: "、"))"
        }
    }

    static func pause(_ pause: Pause?) -> Value {
        guard let pause else { return .null }
        return [
            "reason": .string(pause.reason), "since": .string(pause.since.description),
            "until": .of(pause.until),
            "parts": .array(
                PauseParts(pause).all.map {
                    ["reason": .string($0.reason), "until": .of($0.until)]
                }
            ),
        ]
    }
}
