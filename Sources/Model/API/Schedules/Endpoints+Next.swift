// The endpoints for upcoming starts: of one job, of all jobs, and as counts per interval.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let scheduledTimesOfJob = Endpoint<String, InstantsQuery, Nothing, InstantsView>(
        .get,
        "/v1/jobs/{name}/next",
        "Tells when a job is due"
    )
    package static let upcoming = Endpoint<Nothing, UpcomingQuery, Nothing, UpcomingView>(
        .get,
        "/v1/next",
        "Lists the next starts of all jobs"
    )
    package static let load = Endpoint<Nothing, StartLoadQuery, Nothing, StartLoadView>(
        .get,
        "/v1/load",
        "Counts the coming starts in n parts of some minutes each"
    )
}

/// The number and range of a job's scheduled times to list.
package struct InstantsQuery: Payload {
    package var count: Int?
    package var from: Instant?
    package var to: Instant?

    package init() {}

    package static let table = FieldTable<Self>([
        .optional("n", \.count, "At most so many; 10 by default.", as: 5, format: .pageSize),
        .optional("from", \.from, "The first moment that counts; now by default."),
        .optional("to", \.to, "The last moment that counts."),
    ])
}

/// When one job is due.
package struct InstantsView: Payload {
    package var items: [Instant] = []
    package var scheduleDescription = ""
    package var timeZone: String?
    package var pause: PauseView?

    package init() {}

    package static let table = FieldTable<Self>([
        .always("items", \.items, "The instants of its schedule, whether it is paused or not."),
        .scheduleDescription(\.scheduleDescription),
        .optional(zoneField, \.timeZone, "That of its schedule, if it has one.", as: "UTC"),
        .always("paused", \.pause, "Its pause, if one lasts."),
    ])
}

/// Which of the next starts are wanted.
package struct UpcomingQuery: Payload {
    package var limit: Int?
    package var text: String?
    package var label: String?
    package var node: NodeName?
    package var until: Instant?
    package var listsEveryStart = false
    package var perJob: Int?

    package init() {}

    package static let table = FieldTable<Self>([
        .limit(\.limit, "At most so many starts; 20 by default."),
        .optional("q", \.text, "Only of jobs that have this text in their name.", as: "report"),
        .optional("label", \.label, "Only of jobs with this label.", as: "nightly"),
        .optional("node", \.node, "Only those at which this node goes first."),
        .optional("until", \.until, "Only those that are due then or earlier."),
        .defaulted("each", \.listsEveryStart, "Every start of a job, and not only its next."),
        .optional("per_job", \.perJob, "At most so many of each job.", as: 3, format: .pageSize),
    ])
}

/// The next starts of all jobs.
package struct UpcomingView: Payload {
    /// One scheduled time of one job.
    package struct Start: Payload {
        package var job = ""
        package var scheduledTime = Instant.epoch
        package var scheduleDescription = ""
        package var timeZone = ""
        package var node: NodeName?
        package var nodes: [NodeName] = []
        package var ineligibility = ""

        package init() {}

        package static let table = FieldTable<Self>([
            .job(\.job),
            .always("instant", \.scheduledTime, "When it is due."),
            .scheduleDescription(\.scheduleDescription),
            .timeZone(\.timeZone),
            .always("node", \.node, "The node that goes first; null if none can run it."),
            .always("nodes", \.nodes, "The first five that can run it, in their order."),
            .always("not", \.ineligibility, "Why none of the nodes can run it, or empty.", as: ""),
        ])
    }

    package var items: [Encoded<Start>] = []
    package var jobs = 0
    package var isComplete = true
    package var respondedAt = Instant.epoch

    package init() {}

    package static let table = FieldTable<Self>([
        .always("items", \.items, "The soonest first."),
        .always("jobs", \.jobs, "How many jobs the master has looked at so far."),
        .always("complete", \.isComplete, "False if jobs not yet looked at may come before these."),
        .always("now", \.respondedAt, "When the master has answered."),
    ])
}

/// The intervals in which upcoming starts are counted.
package struct StartLoadQuery: Payload {
    package var from: Instant?
    package var minutes = 15
    package var count = 96

    package init() {}

    package static let table = FieldTable<Self>([
        .optional("from", \.from, "When the first part begins; now by default."),
        .defaulted("minutes", \.minutes, "How long a part is.", format: .integer(in: 1...1_440)),
        .defaulted("n", \.count, "How many parts there are.", format: .pageSize),
    ])
}

/// The number of starts due in each upcoming interval.
package struct StartLoadView: Payload {
    /// One interval and its starts.
    package struct Part: Payload {
        package var from = Instant.epoch
        package var starts = 0
        package var jobs: [String] = []

        package init() {}

        package static let table = FieldTable<Self>([
            .always("from", \.from, "When it begins."),
            .always("starts", \.starts, "How many starts are due in it."),
            .always("jobs", \.jobs, "The first of the jobs that start in it.", as: ["report"]),
        ])
    }

    package var items: [Part] = []
    package var isComplete = true

    package init() {}

    package static let table = FieldTable<Self>([
        .always("items", \.items, "The parts, in the order of time."),
        .always("complete", \.isComplete, "False if there was no time to count all jobs."),
    ])
}

extension Format<Int> {
    /// An integer from 1 to the maximum page size.
    fileprivate static var pageSize: Self { .integer(in: 1...PageLimits.items) }
}
