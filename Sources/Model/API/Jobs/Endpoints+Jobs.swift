// Jobs: list, show, add, change, pause, delete.

package import Fields
internal import Manifests
package import Vocabulary

extension Endpoints {
    package static let jobs = GetEndpoint<Nothing, JobsQuery, JobListing>(
        ManifestKind.job.collectionPath,
        "Lists or watches jobs",
        media: EndpointDescription.feed,
        [.listsAllTenants, .selectsFields]
    )
    package static let job = GetEndpoint<String, JobDetailQuery, JobView>(
        ManifestKind.job.itemPath,
        "Shows a job",
        statuses: [200, 304],
        media: ["application/yaml"]
    )
    package static let addJob = Endpoint<Nothing, DryRunQuery, ObjectRequest<JobSpec>, JobView>(
        method: .post,
        ManifestKind.job.collectionPath,
        "Adds a job",
        statuses: [200, 201]
    )
    package static let replaceJob = Endpoint<String, DryRunQuery, ObjectRequest<JobSpec>, JobView>(
        method: .put,
        ManifestKind.job.itemPath,
        "Replaces or adds a job",
        statuses: [200, 201]
    )
    package static let patchJob = Endpoint<String, DryRunQuery, SpecRequest<JobSpec>, JobView>(
        method: .patch,
        ManifestKind.job.itemPath,
        "Changes some fields of a job"
    )
    package static let deleteJob = objects(of: .job).delete
    package static let pauseJob = Endpoint<String, DryRunQuery, PauseRequest, JobView>(
        method: .post,
        "/v1/jobs/{name}:pause",
        "Pauses a job"
    )
    package static let resumeJob = Endpoint<String, DryRunQuery, ResumeRequest, JobView>(
        method: .post,
        "/v1/jobs/{name}:resume",
        "Resumes a job, or ends one of its pauses"
    )
    package static let reopenJob = Endpoint<String, DryRunQuery, Nothing, JobView>(
        method: .post,
        "/v1/jobs/{name}:reopen",
        "Lets a job's times run that were skipped while a clock was ahead"
    )
}

package typealias JobListing = Listing<JobView, JobCountView>

/// The job list revision that a page of jobs comes from, and the total number of matches.
package struct JobCountView: PayloadStruct {
    package var list = ListRevisionView()
    package var total: Int?

    package static let table = FieldTable<Self>(
        .fields(of: \.list),
        [
            .optional(
                "total",
                \.total,
                "How many jobs match; returned if the request has `filter`, `sort` or `count`."
            )
        ]
    )
}

/// The sort keys of a job list: name, next scheduled time, last run, or time of the last edit.
package enum JobOrder: String, CaseIterable, Sendable {
    case name, next, last, updated
}

/// The query parameters that select which jobs to list, and which of their fields.
package struct JobsQuery: PayloadStruct {
    package var text: String?
    package var search = JobSearchQuery()
    package var watch = WatchQuery()
    package var page = PageQuery()

    package init() {}

    /// Selects the jobs that contain `text`, or all jobs if there is none.
    package init(containing text: String?) { self.text = text?.nonEmpty }

    package static let table = FieldTable<Self>(
        [.optional("q", \.text, "Return only jobs that contain this string.", as: "report")],
        .fields(of: \.search),
        .fields(of: \.watch),
        .fields(of: \.page)
    )
}

/// The query parameters that a job listing supports and a watch does not.
package struct JobSearchQuery: PayloadStruct {
    package var filter: String?
    package var sort: String?
    package var fields: [String]?
    package var isCounted: Bool?
    package var detail = JobDetailQuery()

    /// Whether the query requires a scan of all jobs.
    package var needsAllJobs: Bool { filter != nil || sort != nil || isCounted == true }

    package static let table = FieldTable<Self>(
        [
            .optional(
                "filter",
                \.filter,
                "Filter terms, all of which must match.",
                as: "state:failed label:etl next<1h"
            ),
            .optional(
                "sort",
                \.sort,
                "The sort key, `name` by default; prefix it with `-` to reverse the order.",
                format: String.wireFormat.described(
                    as: .word(JobOrder.allCases.flatMap { [$0.rawValue, "-" + $0.rawValue] })
                )
            ),
            .optional(
                "fields",
                \.fields,
                "The fields to return for each job.",
                as: ["name", "status.next"]
            ),
            .optional("count", \.isCounted, "Also return the number of matching jobs, as `total`."),
        ],
        .fields(of: \.detail)
    )
}

/// The query parameters that control the detail shown for a job.
package struct JobDetailQuery: PayloadStruct {
    package var runCount: Int?
    package var wording = LanguageQuery()

    package static let table = FieldTable<Self>(
        [
            .optional(
                "runs",
                \.runCount,
                "The number of recent runs to include as `status.runs`.",
                as: 5,
                format: .integer(in: 0...50)
            )
        ],
        .fields(of: \.wording)
    )
}

/// Why, and for how long, a job is to pause.
package struct PauseRequest: PayloadStruct {
    package var reason: String?
    package var start: Instant?
    package var until: Instant?

    package static let table = FieldTable<Self>([
        .optional(
            "reason",
            \.reason,
            "The reason for the pause; a job can have several pauses with different "
                + "reasons, and each can be ended separately.",
            as: "moving the disk"
        ),
        .optional("from", \.start, "When the pause starts, at most a year ahead; requires `until`.")
            .rejectingNull,
        .optional(
            "until",
            \.until,
            "When the pause ends; if omitted, it lasts until the job is resumed.",
            as: "2099-01-01T00:00:00Z"
        ),
    ])
}

/// Which pause of a job is to end.
package struct ResumeRequest: PayloadStruct {
    package var reason: String?
    package var cancelsPlanned = false
    package var start: Instant?

    package static let table = FieldTable<Self>([
        .optional(
            "reason",
            \.reason,
            "End only the pause with this reason.",
            as: "moving the disk"
        ),
        .defaulted(
            "planned",
            \.cancelsPlanned,
            "Cancel planned pauses instead of ending active ones."
        ).rejectingNull,
        .optional(
            "from",
            \.start,
            "With `planned`: cancel only the pauses that start at this time."
        ).rejectingNull,
    ])
}
