// Renames a job.

internal import API
internal import CommandTable

/// The command `job rename`.
struct JobRenaming: CommandHandler {
    static let newName = Argument("NEW", "The job's new name")

    let session: Session

    func rename() async throws(Failure) {
        let old = given.job
        let request = RenameRequest { $0.name = given.value(Self.newName) }
        let change = try await api.change(Endpoints.renameJob(old, body: request))
        session.report("job/\(request.name)", "renamed from \(old)", change)
    }
}
