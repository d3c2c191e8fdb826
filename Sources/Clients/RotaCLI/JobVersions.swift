// What a job has been, and going back to it.

internal import API
internal import CommandTable
internal import Vocabulary

/// The commands `job history` and `job rollback`.
enum JobVersions {
    static func history(_ session: Session) async throws(Failure) -> ExitCode {
        let name = session.invocation.argument("JOB") ?? ""
        let path = "/v1/jobs/\(name.percentEncoded)/versions"
        var versions: [Value] = []
        var cursor: String?
        // The first page is asked for without parameters, which masters of release 0.2.0 refuse.
        repeat {
            let page = try await session.api.get(path, cursor.map { [("cursor", $0)] } ?? [])
            versions += page.items("items")
            let next = page["next"]?.string
            cursor = next == cursor ? nil : next
        } while cursor != nil
        if let text = session.settings.format.text(
            ofAll: versions,
            as: OutputFormat.titles("version", by: "version")
        ) {
            session.print(text)
            return .done
        }
        for version in versions {
            let what =
                version["deleted"] == true
                ? "deleted" : "version \(version["version"]?.integer ?? 0)"
            session.printChange(
                at: version["updated"]?.instant ?? .epoch,
                "\(what) by \(version.text("updated_by"))",
                aside: "revision \(version.text("rev"))",
                diff: version.texts("diff")
            )
        }
        return .done
    }

    static func rollBack(_ session: Session) async throws(Failure) -> ExitCode {
        let (name, version) = (
            session.invocation.argument("JOB") ?? "", session.invocation.argument("VERSION") ?? ""
        )
        let (job, revision) = try await session.api.change(
            "POST",
            "/v1/jobs/\(name.percentEncoded)/versions/\(version.percentEncoded):restore"
        )
        session.report(
            "job/\(name) is as in version \(version)",
            revision: revision,
            object: job,
            as: ["job/\(name)"]
        )
        return .done
    }
}
