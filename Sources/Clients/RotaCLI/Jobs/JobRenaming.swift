// Renames a job.

internal import API
internal import CommandTable
internal import Vocabulary

/// The command `job rename`.
enum JobRenaming {
    static let newName = Argument("NEW", "The job's new name")

    static func rename(_ session: Session) async throws(Failure) -> ExitCode {
        let old = session.invocation.argument("JOB") ?? ""
        var request = RenameRequest()
        request.name = session.invocation.argument(newName.name) ?? ""
        let change = try await session.api.change(Endpoints.renameJob(old, body: request))
        session.report("job/\(request.name)", "renamed from \(old)", change)
        return .done
    }
}
