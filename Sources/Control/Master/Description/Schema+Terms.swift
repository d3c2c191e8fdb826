// What requests may say: a parameter or field of one name means one thing.

internal import Manifests
internal import MemberAPI
internal import Vocabulary

extension Schema {
    /// Every parameter, header and field of a request, by name.
    static let terms =
        [objects, lists, moments, people].reduce([:]) { $0.merging($1) { $1 } }
        as [String: Schema]

    private static let objects: [String: Schema] = [
        "name": .text.saying("A name; in a path, write a slash in it as %2F.", as: "report"),
        "tenant": .text.saying("Whose things; lists take * for all.", as: "default"),
        "id": .text, "items": .list(.mapping),
        "version": .integer.saying("A version of the object.", as: 1),
        "revoke_tokens": .flag.saying("Take back the tokens that the user has made."),
        "dry_run": .flag.saying("Change nothing, and answer what would happen."),
        "reason": .text.saying("Why.", as: "moving the disk"),
        "parameters": .mapping.saying("Their values by name."),
        "If-Match": .text.saying("The version that a change is based on, or *.", as: "*"),
        "If-None-Match": .words(["*"]).saying("Only if there is no such object yet."),
        "Idempotency-Key": .text.saying("Makes an edit or a start take effect once."),
        "Rota-New-Tenant": .text.saying("Refuses a change that would make a tenant.", as: "refuse"),
    ]

    private static let lists: [String: Schema] = [
        "limit": .number(1...1_000), "n": .number(1...1_000),
        "cursor": .text.saying("The last page's next."),
        "job": .text.saying("Only this job's.", as: "report"), "node": .text, "label": .text,
        "state": .text.saying("States of runs.", as: "failed,lost"),
        "by": .text.saying("Who did it."),
        "action": .text.saying("What was done.", as: "job.pause,token"),
        "subject": .text.saying("To what."),
    ]

    private static let moments: [String: Schema] = [
        "from": .instant.saying("The first moment.", as: "2026-12-01T00:00:00Z"),
        "to": .instant.saying("The last moment.", as: "2026-12-02T00:00:00Z"),
        "at": .instant, "instant": .instant, "until": .instant, "after": .instant,
        "wait": .text.saying("How long to wait for the run's id.", as: "2s"), "grace": .duration,
    ]

    private static let people: [String: Schema] = [
        "user": .text.saying("A user's name.", as: "ada"), "mail": .text.orNull,
        "language": .words(["en", "zh"]).orNull, "zone": .text.orNull,
        "role": .role.orNull.saying("In the request's tenant.", as: "operator"),
        "cluster_role": .role.orNull,
        "app": .text.saying(
            "An application; it limits a token to its work, or to the jobs APP and APP/…."
        ),
        "password": .text, "old_password": .text, "token": .text,
        "code": .text.saying("From a link."), "all": .flag,
    ]
}
