// The documents that the API answers. `make verify-api` compares them with real answers.

internal import API
internal import Verdicts
internal import Manifests
internal import MemberAPI
internal import SignIn
internal import Vocabulary

extension Schema {
    private static let objectFields: [(String, Schema)] = [
        ("kind", .text), ("tenant", .text), ("name", .text), ("uid", .text), ("version", .integer),
        ("rev", .text), ("created", .instant), ("updated", .instant), ("updated_by", .text),
        ("unreadable?", .text),
    ]
    private static let runState = words(
        ["running"] + RunState.allCases.filter { !$0.isOpen }.map(\.rawValue)
    )
    private static let pause = named(
        "Pause",
        ["reason?": .text, "since": .instant, "until?": .instant.orNull]
    )
    private static let jobStatus = named(
        "JobStatus",
        [
            "words": .text, "next": .instant.orNull, "paused": pause.orNull, "open_runs": .integer,
            "last": run.orNull, "followers?": .list(.text), "holds_up?": .list(.text),
            "warnings?": .list(.text),
            "runs?": .list([
                "id": .text, "state": runState, "claimed": .instant, "duration_ms": .integer.orNull,
            ]),
        ]
    )
    private static let times: Schema = ["sum": .integer, "mean": .integer, "max": .integer]

    static let job = named(
        "Job",
        Schema(fields: objectFields + [("spec", jobSpec), ("status", jobStatus)])
    )
    static let jobFields = job.or(mapping.saying("With the parameter fields, only those of a job."))
    static let version = named(
        "JobVersion",
        Schema(
            fields: objectFields + [
                ("spec?", jobSpec), ("pause?", pause), ("deleted?", .flag), ("diff", .list(.text)),
            ]
        )
    )
    static let calendar = named(
        "Calendar",
        Schema(fields: objectFields + [("spec", calendarSpec), ("status", .mapping.orNull)])
    )
    static let deleted = of(DeletedView.self)

    static let run = of(RunView.self)
    static let verdict = named(
        "Verdict",
        [
            "job": .text, "at": .instant, "verdict": .words(WhyVerdict.allCases.map(\.rawValue)),
            "late_ms": .integer.orNull, "setting": .text.orNull, "text": .list(.text),
            "mend": .list(.text), "runs": .list(run), "skip": .mapping.orNull,
            "before": .instant.orNull, "after": .instant.orNull, "next": .instant.orNull,
            "places": .list(["node": .text, "rank": .integer, "obstacle": .text.orNull]),
        ]
    )
    static let pool = named(
        "Pool",
        Schema(
            fields: objectFields + [("spec", spec(of: .object(.pool))), ("status", .map(.integer))]
        )
    )
    static let graph = named(
        "Graph",
        [
            "instant": .instant.orNull, "instants": .list(.instant), "over": .flag,
            "items": .list([
                "name": .text, "after": .map(.text), "first": .text, "schedule": .text.orNull,
                "column": .integer, "row": .integer,
                "state?": .text.saying("A run's, or waiting or not-run."), "note?": .text,
                "run?": run.orNull, "parts?": .map(.integer), "results?": .map(.text),
            ]),
        ]
    )
    static let backfill: Schema = [
        "job": .text, "plan": .flag, "starts": .integer, "counts": .map(.integer),
        "items": .list(["instant": .instant, "outcome": .text]), "next": .instant.orNull,
    ]
    static let nextStarts: Schema = [
        "jobs": .integer, "complete": .flag, "now": .instant,
        "items": .list(["job": .text, "instant": .instant, "words": .text, "node": .text.orNull]),
    ]
    static let preview: Schema = [
        "words": .text, "sentence": .text, "time_zone": .text, "never": .flag,
        "warnings": .list(.text), "notes": .list(.text), "items": .list(.instant),
    ]
    static let applied: Schema = [
        "rev": .text, "dry_run": .flag, "summary": .map(.integer),
        "results": .list([
            "kind": .text, "name": .text, "action": .text, "diff": .list(.text),
            "warnings?": .list(.text),
        ]),
    ]
    static let crontabPlan: Schema = [
        "items": .list(manifest), "refused": .integer,
        "lines": .list([
            "line": .integer, "text": .text, "action": .text, "job?": .text, "words?": .text,
            "notes": .list(.text),
        ]),
    ]
    static let totals = named(
        "Totals",
        [
            "day": .text, "job": .text.orNull, "runs": .integer, "failures": .integer,
            "skipped": .integer, "duration_ms": times, "late_ms": times,
        ]
    )

    static let attention = named(
        "Attention",
        [
            "kind": .words(Attention.Kind.allCases.map(\.rawValue)), "job": .text, "what": .text,
            "hint": .text, "run?": .text, "last?": run,
            "count?": .integer.saying("Failures in a row, up to 20."),
            "said?": .text.orNull.saying("The run's last line."), "obstacle?": .text,
            "name?": .text.saying("The member."),
        ]
    )
    static let cluster: Schema = [
        "tenant": .text, "revision": .text, "nodes": .map(.integer), "masters": .integer,
        "behind": .list(.text), "jobs": .integer, "running": .integer,
        "attention": .list(attention),
    ]
    static let member = named(
        "Member",
        [
            "name": .text, "role": .words(["node", "master"]), "state": .text, "draining": .flag,
            "address": .text, "tags": .map(.text), "revision": .text, "open_runs": .integer,
            "version": .text, "clock_offset_ms": .integer.orNull, "load": .map(.integer).orNull,
            "troubles": .list(.text), "deadline": .instant.orNull,
        ]
    )
    static let drain: Schema = ["name": .text, "draining": .flag, "rev": .text]
    static let key = named("Key", ["id": .integer, "fingerprint": .text, "state": .text])
}
