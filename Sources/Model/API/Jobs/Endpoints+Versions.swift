// The endpoints that list, show and restore a job's earlier versions.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let jobVersions = GetEndpoint<String, PageQuery, JobVersionListing>(
        "/v1/jobs/{name}/versions",
        "Lists a job's retained versions, newest first"
    )
    package static let jobVersion = GetEndpoint<VersionPath, Nothing, JobVersionView>(
        "/v1/jobs/{name}/versions/{version}",
        "Shows one version of a job"
    )
    package static let restoreJob = Endpoint<VersionPath, DryRunQuery, Nothing, JobView>(
        method: .post,
        "/v1/jobs/{name}/versions/{version}:restore",
        "Restores a job, even a deleted one, to this version's spec",
        statuses: [200, 201]
    )
}

/// One version of one job.
package typealias VersionPath = PathPair<JobVersionView>

extension VersionPath {
    package init(job: String, version: String) { segments = [job, version] }

    package var job: String { segments.first ?? "" }
    /// The version as typed; a non-numeric one is treated as a version that is not retained.
    package var version: String { segments.last ?? "" }
}

package typealias JobVersionListing = Listing<JobVersionView, Nothing>

/// A job as it was after one edit.
package struct JobVersionView: PayloadStruct {
    package var head = ObjectHead()
    package var spec: SpecTree<JobSpec>?
    /// The pause exactly as stored, possibly by another release.
    package var pause: Value?
    package var plannedPauses: Value?
    package var isDeleted = false
    package var diff: [String] = []

    package static let table = FieldTable<Self>(
        .fields(of: \.head),
        [
            .optional("spec", \.spec, "The job's spec in this version; omitted for a deletion."),
            .optional(
                "pause",
                \.pause,
                "The job's pause in this version.",
                format: Pause.format.raw
            ),
            .optional(
                "planned_pauses",
                \.plannedPauses,
                "The pauses that were planned in this version.",
                format: Format<[Pause]>.list(of: Pause.format, count: Job.plannedPauseLimit).raw
            ),
            .defaulted("deleted", \.isDeleted, "True if this edit deleted the job.", as: true),
            .diff(\.diff),
        ]
    )
}

extension Field where Owner: Payload {
    /// The field `diff` of a response about an edit of a spec.
    static func diff(_ path: Path<[String]>) -> Self {
        .always("diff", path, "The changes, one line per field.", as: ["timeout: 10m → 20m"])
    }
}
