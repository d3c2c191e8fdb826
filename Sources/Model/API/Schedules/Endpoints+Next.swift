// The endpoints for upcoming starts: of one job, of all jobs, and as counts per interval.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let scheduledTimesOfJob = GetEndpoint<String, InstantsQuery, InstantsView>(
        "/v1/jobs/{name}/next",
        "Lists a job's scheduled times"
    )
    package static let upcoming = GetEndpoint<Nothing, UpcomingQuery, UpcomingView>(
        "/v1/next",
        "Lists the next starts of all jobs"
    )
    package static let load = GetEndpoint<Nothing, StartLoadQuery, StartLoadView>(
        "/v1/load",
        "Counts the upcoming starts in n equal intervals"
    )
}

/// The number and range of a job's scheduled times to list.
package struct InstantsQuery: PayloadStruct {
    package var count: Int?
    package var from: Instant?
    package var to: Instant?

    package static let table = FieldTable<Self>([
        .optional(
            "n",
            \.count,
            "The maximum number of times; 10 by default.",
            as: 5,
            format: .pageSize
        ),
        .optional("from", \.from, "The earliest time to include; now by default."),
        .optional("to", \.to, "The latest time to include."),
    ])
}

package struct InstantsView: PayloadStruct {
    package var items: [Instant] = []
    package var scheduleDescription = ""
    package var timeZone: String?
    package var pause: PauseView?

    package static let table = FieldTable<Self>([
        .always("items", \.items, "The job's scheduled times, even if it is paused."),
        .scheduleDescription(\.scheduleDescription),
        .optional(zoneField, \.timeZone, "The time zone of the job's schedule, if any.", as: "UTC"),
        .always("paused", \.pause, "The job's current pause, if any."),
    ])
}

package struct UpcomingQuery: PayloadStruct {
    package var limit: Int?
    package var text: String?
    package var label: String?
    package var node: NodeName?
    package var until: Instant?
    package var listsEveryStart = false
    package var perJob: Int?

    package static let table = FieldTable<Self>([
        .limit(\.limit, "The maximum number of starts; 20 by default."),
        .optional("q", \.text, "Only jobs whose name contains this text.", as: "report"),
        .optional("label", \.label, "Only jobs with this label.", as: "nightly"),
        .optional("node", \.node, "Only starts for which this node is the first choice."),
        .optional("until", \.until, "Only starts due at or before this time."),
        .defaulted("each", \.listsEveryStart, "List every start of each job, not only the next."),
        .optional(
            "per_job",
            \.perJob,
            "The maximum number of starts per job.",
            as: 3,
            format: .pageSize
        ),
    ])
}

package struct UpcomingView: PayloadStruct {
    /// One scheduled time of one job.
    package struct Start: PayloadStruct {
        package var job = ""
        package var scheduledTime = Instant.epoch
        package var scheduleDescription = ""
        package var timeZone = ""
        package var node: NodeName?
        package var nodes: [NodeName] = []
        package var ineligibility = ""

        package static let table = FieldTable<Self>([
            .job(\.job),
            .always("instant", \.scheduledTime, "The scheduled time."),
            .scheduleDescription(\.scheduleDescription),
            .timeZone(\.timeZone),
            .always("node", \.node, "The preferred node; null if no node can run the job."),
            .always("nodes", \.nodes, "The first five eligible nodes, in order of preference."),
            .always(
                "not",
                \.ineligibility,
                "Why no node can run the job; empty if one can.",
                as: ""
            ),
        ])
    }

    package var items: [Encoded<Start>] = []
    package var jobs = 0
    package var isComplete = true
    package var respondedAt = Instant.epoch

    package static let table = FieldTable<Self>([
        .always("items", \.items, "The upcoming starts, soonest first."),
        .always("jobs", \.jobs, "The number of jobs that the master has indexed so far."),
        .always(
            "complete",
            \.isComplete,
            "False if the master is still indexing jobs, so that the list may lack some starts."
        ),
        .always("now", \.respondedAt, "The time of the master's response."),
    ])
}

/// The intervals in which upcoming starts are counted.
package struct StartLoadQuery: PayloadStruct {
    package var from: Instant?
    package var minutes = 15
    package var count = 96

    package static let table = FieldTable<Self>([
        .optional("from", \.from, "The start of the first interval; now by default."),
        .defaulted(
            "minutes",
            \.minutes,
            "The length of each interval, in minutes.",
            format: .integer(in: 1...1_440)
        ),
        .defaulted("n", \.count, "The number of intervals.", format: .pageSize),
    ])
}

/// The number of starts due in each upcoming interval.
package struct StartLoadView: PayloadStruct {
    package struct Part: PayloadStruct {
        package var from = Instant.epoch
        package var starts = 0
        package var jobs: [String] = []

        package static let table = FieldTable<Self>([
            .always("from", \.from, "The start of the interval."),
            .always("starts", \.starts, "The number of starts due in the interval."),
            .always(
                "jobs",
                \.jobs,
                "The first few jobs that start in the interval.",
                as: ["report"]
            ),
        ])
    }

    package var items: [Part] = []
    package var isComplete = true

    package static let table = FieldTable<Self>([
        .always("items", \.items, "The intervals, in chronological order."),
        .always(
            "complete",
            \.isComplete,
            "False if counting reached its time limit, so that some jobs are not included."
        ),
    ])
}

extension Format<Int> {
    fileprivate static var pageSize: Self { .integer(in: 1...PageLimits.items) }
}
