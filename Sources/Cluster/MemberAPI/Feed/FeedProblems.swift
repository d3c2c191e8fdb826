// Why a feed cannot be followed.

package import Vocabulary

extension Problems {
    package static let feeds = FeedProblems()
}

/// The errors returned to clients that watch job changes or run events.
package final class FeedProblems: Catalogue {
    package let sinceInvalid = ProblemType<String>(
        "since-invalid",
        .badRequest,
        "since={value} is not a revision; use one such as 1.4172."
    )
    package let modeInvalid = ProblemType<String>(
        "mode-invalid",
        .badRequest,
        "mode={value} is not a watch mode; use mode=every or mode=latest."
    )
    package let feedExpired = ProblemType<String>(
        "feed-expired",
        .revisionExpired,
        "{why}",
        hint: "GET the list, then watch with since set to the rev in that response"
    )
    package let noSuchTopic = ProblemType<String, String?, [String]>(
        "no-such-topic",
        .badRequest,
        "topics={topic} is not a known topic.",
        hint: "[[Did you mean {near}?||Use any of {topics}]]"
    )
    package let releaseLacksRunEvents = ProblemType<[NodeName], String>(
        "release-lacks-run-events",
        .conflict,
        "Runs cannot be followed: on {members}, release {release} does not publish run events.",
        hint: "Update {members} first"
    )
    package let runEventsExpired = ProblemType<String>(
        "run-events-expired",
        .revisionExpired,
        "The run events after {position} are no longer available.",
        hint: "List the runs with GET /v1/runs, then follow the events without the since parameter"
    )
    package let revisionBeforeTenant = ProblemType<String, String>(
        "revision-before-tenant",
        .revisionExpired,
        "The watch cannot start: revision {revision} is from before tenant {tenant} was created.",
        hint: "GET the list, then watch with since set to the rev in that response"
    )
}
