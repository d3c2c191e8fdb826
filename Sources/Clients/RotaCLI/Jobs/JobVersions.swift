internal import API
internal import CommandTable

/// The commands `job history` and `job rollback`.
struct JobVersions: CommandHandler {
    let session: Session

    func history() async throws(Failure) {
        let name = given.job
        var versions: [Encoded<JobVersionView>] = []
        var cursor: String?
        // Request the first page without parameters, because masters of release 0.2.0 reject them.
        repeat {
            let query = PageQuery(limit: nil, cursor: cursor)
            let page = try await api.get(Endpoints.jobVersions(name, query: query))
            versions += page.items
            cursor = page.next == cursor ? nil : page.next  // A repeated cursor ends the loop.
        } while cursor != nil
        let title = { (version: JobVersionView) in "version/\(version.head.version)" }
        if let text = format.text(ofAll: versions, as: title) { return session.print(text) }
        for version in versions {
            let head = version.head
            let what = version.isDeleted ? "deleted" : "version \(head.version)"
            session.printChange(
                at: head.updated,
                "\(what) by \(head.author)",
                aside: "revision \(head.revision)",
                diff: version.diff
            )
        }
    }

    func rollBack() async throws(Failure) {
        let path = VersionPath(job: given.job, version: given.argument("VERSION") ?? "")
        let change = try await api.change(Endpoints.restoreJob(path))
        session.report("job/\(path.job)", "rolled back to version \(path.version)", change)
    }
}
