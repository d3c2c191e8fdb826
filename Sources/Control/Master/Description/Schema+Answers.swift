// The documents that the API answers. `make verify-api` compares them with real answers.

internal import API
internal import Manifests
internal import MemberAPI
internal import SignIn
internal import Vocabulary

extension Schema {
    static let deleted = of(DeletedView.self)

    static let run = of(RunView.self)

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
