// The endpoint that renames a job.

package import Fields
internal import Vocabulary

extension Endpoints {
    package static let renameJob = Endpoint<String, DryRunQuery, RenameRequest, JobView>(
        method: .post,
        "/v1/jobs/{name}:rename",
        "Renames a job, keeping its runs, timers and downstream jobs"
    )
}

package struct RenameRequest: PayloadStruct {
    package var name = ""

    package static let table = FieldTable<Self>([
        .always(
            "name",
            \.name,
            "The new name, which must not be in use by another job.",
            as: "sales/report"
        )
    ])
}
