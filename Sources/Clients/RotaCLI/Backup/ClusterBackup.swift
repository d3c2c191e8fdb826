// `rota cluster backup` and `rota cluster restore`: pages from a master into a file, and back.

internal import API
internal import CommandTable
internal import Platform
internal import Vocabulary

/// Commands that back up and restore a whole cell; only masters interpret the pages.
enum ClusterBackup {
    /// The attempts per page while masters, store or nodes are unavailable, and the retry delay.
    private static let attemptLimit = 4
    private static let retryDelay = Duration.seconds(1)
    /// The maximum number of oversized objects that an error lists.
    private static let namedLimit = 20

    static func backUp(_ session: Session) async throws(Failure) -> ExitCode {
        let path = try path(session)
        // A user who meant to type `restore` would overwrite the backup.
        if FileStore.exists(path) { try session.confirm("Overwrite \(path) with a new backup") }
        let summary = try await fetch(into: path, session)
        session.report(
            "\(path) holds \(summary.countsText)",
            object: .object(summary.members(file: path)),
            as: "backup/\(summary.id)"
        )
        if let note = summary.noteOnEncryptedValues { session.printNote(note) }
        if let warning = summary.warning {
            session.warn(
                warning + "\n  Try: rota node list, and back up again when all nodes are alive"
            )
        }
        return .done
    }

    private static func fetch(
        into path: String,
        _ session: Session
    ) async throws(Failure) -> BackupSummary {
        defer { session.showProgress("") }
        var file = try BackupWriter(path: path)
        var summary = BackupSummary()
        var cursor: String?
        repeat {
            let question = Endpoints.backup(query: BackupQuery { $0.cursor = cursor ?? "" })
            let response = try await retrying(session) { () async throws(Failure) in
                try await session.api.get(question).content
            }
            guard response.page.value != .null, response.next != cursor else {
                throw Failure(
                    "The master's response is not a backup page",
                    next: "rota context show"
                )
            }
            try file.add(response.page.value)
            summary.add(response.page.content)
            session.showProgress("Backing up: \(summary.countsText)")
            cursor = response.next
        } while cursor != nil
        try file.finish()
        return summary
    }

    static func restore(_ session: Session) async throws(Failure) -> ExitCode {
        let path = try path(session)
        defer { session.showProgress("") }
        session.showProgress("Checking \(path.sanitized)")
        let file = try BackupReader(path: path)
        let summary = file.summary
        try await checkSizes(in: file, session)
        _ = try await post(Endpoints.beginRestore(Nothing(), passingOn: file.head), session)
        let (taken, revision) = try await send(file, at: path, session)
        session.api.forgetMissingTenant()
        session.showProgress("")
        var members = summary.members(file: path)
        members["taken"] = .of(taken)
        members["rev"] = .string(revision)
        session.report(
            "restored \(summary.countsText)",
            revision: revision,
            object: .object(members),
            as: ["backup/\(summary.id)"]
        )
        session.printNote(
            "Runs that were due since \(summary.createdAt) are skipped. Next: rota status"
        )
        if let note = summary.noteOnTimers { session.printNote(note) }
        if let note = summary.noteOnEncryptedValues { session.printNote(note) }
        if let warning = summary.warning { session.warn(warning) }
        for name in taken {
            session.warn(
                "\(name.sanitized) was not restored: the name is already in use in this cluster."
            )
        }
        return .done
    }

    /// Throws an error that names any objects in the backup that are too large for the store.
    private static func checkSizes(in file: BackupReader, _ session: Session) async throws(Failure)
    {
        var names: [String] = []
        var hint = ""
        for offset in file.largeOffsets {
            let question = Endpoints.checkRestore(Nothing(), passingOn: try file.page(at: offset))
            // A master of release 0.2.0 cannot check.
            guard let response = try await ifFound({ try await post(question, session) }) else {
                return
            }
            for piece in response.pieces {
                names.append("\(piece.name) (\(piece.bytes) bytes)")
                hint = response.hint
            }
        }
        guard !names.isEmpty else { return }
        let more = names.count > namedLimit ? ", and \(names.count - namedLimit) more" : ""
        throw Failure(
            "Some items in the backup are too large for this store, so nothing was changed",
            why: "Too large: \(names.prefix(namedLimit).joined(separator: ", "))\(more).".sanitized,
            next: "\(hint.sanitized), or restore into a cluster on SQLite or PostgreSQL"
        )
    }

    /// Sends every page and finishes the restore; returns the names already in use in the cluster.
    private static func send(
        _ file: BackupReader,
        at path: String,
        _ session: Session
    ) async throws(Failure) -> (taken: [String], revision: String) {
        let id = file.summary.id
        var taken: [String] = []
        do throws(Failure) {
            for (number, offset) in file.offsets.enumerated() {
                session.showProgress("Restoring: page \(number + 1) of \(file.offsets.count)")
                let page = try file.page(at: offset)
                taken += try await post(Endpoints.restorePage(id, passingOn: page), session).taken
            }
            return (
                taken, try await post(Endpoints.finishRestore(id), session).revision.description
            )
        } catch {
            // After a rejection, rerunning the command without the fix would fail the same way.
            let remedy = error.code == .failed && !error.next.isEmpty ? "\(error.next); then " : ""
            throw Failure(
                error.code,
                "The restore is not finished",
                why: "\(error.what). \(error.why)",
                next: remedy
                    + """
                    rota cluster restore \(path.sanitized) again; data already restored is kept
                    """
            )
        }
    }

    private static func path(_ session: Session) throws(Failure) -> String {
        let path = session.invocation.argument("FILE") ?? ""
        guard path != "-", !path.isEmpty else {
            throw .usage(
                """
                a backup cannot use standard input or output. Give a file name, such as rota.backup
                """
            )
        }
        return path
    }

    private static func post<Answer>(
        _ question: EndpointRequest<Answer>,
        _ session: Session
    ) async throws(Failure) -> Answer {
        try await retrying(session) { () async throws(Failure) in
            try await session.api.change(question).response.content
        }
    }

    /// Retries `request`, so that a brief outage does not abort a long backup or restore.
    private static func retrying<Answer>(
        _ session: Session,
        _ request: () async throws(Failure) -> Answer
    ) async throws(Failure) -> Answer {
        for _ in 1..<attemptLimit {
            do throws(Failure) { return try await request() } catch {
                guard error.code == .unreachable else { throw error }
            }
            await session.world.clock.wait(retryDelay)
        }
        return try await request()
    }
}
