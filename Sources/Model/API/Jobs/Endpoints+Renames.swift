// The endpoint that renames a job.

package import Fields
internal import Vocabulary

extension Endpoints {
    package static let renameJob = Endpoint<String, TrialQuery, RenameRequest, JobView>(
        .post,
        "/v1/jobs/{name}:rename",
        "Renames a job, which keeps its runs, timers and followers"
    )
}

/// A request to rename a job.
package struct RenameRequest: Payload {
    package var name = ""

    package init() {}

    package static let table = FieldTable<Self>([
        .always("name", \.name, "The new name, which no job may have.", as: "sales/report")
    ])
}
