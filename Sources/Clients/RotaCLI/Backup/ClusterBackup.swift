internal import ClusterAccess
internal import API
internal import CommandTable
internal import Platform
internal import Vocabulary

/// Commands that back up and restore a whole cluster, one page (API response) at a time.
///
/// Only masters interpret the pages.
struct ClusterBackup: CommandHandler {
    static let recoveryFile = Option.file(
        "recovery-file",
        "The old cluster's recovery file, which decrypts the secrets"
    )
    static let secretsOnly = Option.flag(
        "secrets-only",
        "Only decrypt the secrets of an earlier restore that lacked the recovery file"
    ).only(with: recoveryFile.name)

    /// The attempts per page while masters, store or nodes are unavailable, and the retry delay.
    private static let attemptLimit = 4
    private static let retryDelay = Duration.seconds(1)
    /// The maximum number of oversized objects that an error lists.
    private static let namedLimit = 20
    private static let adviceOnSecrets = "To check that no value is missing: rota secret list"
    private static let adviceOnAccess = """
        Tokens, users and passwords that were revoked after the backup work again. Check each \
        tenant: rota token list, rota user list
        """

    static let hold = Option.flag(
        "hold",
        "Hold the cluster first, so that nothing starts or is sent"
    )
    .excluding(secretsOnly.name)

    let session: Session

    func backUp() async throws(Failure) {
        let path = try path(or: .output)
        // A user who meant to type `restore` would overwrite the backup.
        if path != "-", FileStore.exists(path) {
            try session.confirm("Overwrite \(path) with a new backup")
        }
        let summary = try await fetch(into: path)
        let (object, title) = (Value.object(summary.members(file: path)), "backup/\(summary.id)")
        if path != "-" {
            session.report("\(path) holds \(summary.countsText)", object: object, as: title)
        } else if let document = format.text(of: object, as: [title]) {
            session.system.printError(document)
        } else {
            session.printNote("✓ the backup holds \(summary.countsText)")
        }
        if let note = summary.noteOnWhatToKeep { session.printNote(note) }
        if let warning = summary.warning {
            session.warn(
                warning + "\n  Try: rota node list, and back up again when all nodes are alive"
            )
        }
    }

    private func fetch(into path: String) async throws(Failure) -> BackupSummary {
        defer { session.clearProgress() }
        var file = try BackupWriter(path: path)
        var summary = BackupSummary()
        var cursor: String?
        repeat {
            let request = Endpoints.backup(query: BackupQuery { $0.cursor = cursor ?? "" })
            let response = try await retrying { try await api.get(request).content }
            guard response.page.value != .null, response.next != cursor else {
                throw Failure(
                    "The backup stopped, because the master did not return the next page of data",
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

    func restore() async throws(Failure) {
        let path = try path(or: .input)
        defer { session.clearProgress() }
        session.showProgress("Checking \(path.sanitized)")
        let file = try BackupReader(path: path)
        let summary = file.summary
        let recovery = try recoveryFile(for: summary)
        if given.has(Self.secretsOnly), let recovery {
            return try await restoreSecrets(of: summary, at: path, with: recovery)
        }
        try await checkSizes(in: file)
        _ = try await post(Endpoints.beginRestore(Nothing(), passingOn: file.head))
        // Only now, so that a cluster in use, which refuses the restore, is not held by mistake.
        if given.has(Self.hold) {
            _ = try await HoldCommands(session: session).hold(because: "restored from a backup")
        }
        session.clearProgress()
        session.printNote(
            given.has(Self.hold)
                ? "The cluster is on hold. To let it work: rota cluster release"
                : "If the old cluster is still running, stop it now, or both will start every job."
        )
        let (taken, revision) = try await send(file, at: path, with: recovery)
        api.forgetMissingTenant()  // The restore may have created the tenant.
        session.clearProgress()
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
        session.printNote(Self.adviceOnAccess)
        if let note = summary.noteOnTimers { session.printNote(note) }
        if let note = summary.noteOnEncryptedValues {
            session.printNote(recovery == nil ? note : Self.adviceOnSecrets)
        }
        if let warning = summary.warning { session.warn(warning) }
        for name in taken {
            session.warn(
                "\(name.sanitized) was not restored: the name is already in use in this cluster."
            )
        }
    }

    private func restoreSecrets(
        of summary: BackupSummary,
        at path: String,
        with recovery: RecoveryFile
    ) async throws(Failure) {
        // Send the keys that the pages carry for this file, and the file's own, each only once.
        for keys in Set(summary.encryptedKeys.compactMap(recovery.decrypt) + [recovery.keys]) {
            _ = try await post(
                Endpoints.restoreSecrets(body: SecretsRestoreRequest { $0.keys = keys })
            )
        }
        session.clearProgress()
        session.report(
            "decrypted the secrets that were restored from \(path)",
            object: .object(summary.members(file: path)),
            as: "backup/\(summary.id)"
        )
        session.printNote(Self.adviceOnSecrets)
    }

    /// Reads the recovery file, if one is given, and checks that it belongs to the backup.
    private func recoveryFile(for summary: BackupSummary) throws(Failure) -> RecoveryFile? {
        let needed = summary.recoveryFiles.min()
        guard let path = given.text(Self.recoveryFile) else {
            guard let needed else { return nil }
            session.clearProgress()
            session.warn(
                "Without --recovery-file \(needed), the secrets stay unreadable, "
                    + "unless this cluster has the old key. You can supply the file afterwards, "
                    + "with --secrets-only."
            )
            return nil
        }
        let bytes = try Failure.wrapping(as: "The recovery file cannot be read") {
            try FileStore.read(path, limit: RecoveryFile.byteLimit)
        }
        let next = "use the file that was created as \(needed ?? "recovery-….key")"
        guard let file = RecoveryFile(bytes) else {
            throw Failure("\(path.sanitized) is damaged, or not a recovery file", next: next)
        }
        guard needed == nil || summary.recoveryFiles.contains(file.name) else {
            throw Failure(
                "The recovery file does not belong to this backup, so nothing was changed",
                why: "It was created as \(file.name).",
                next: next
            )
        }
        return file
    }

    /// Throws an error that names any objects in the backup that are too large for the store.
    private func checkSizes(in file: BackupReader) async throws(Failure) {
        var names: [String] = []
        var hint = ""
        for offset in file.largeOffsets {
            let request = Endpoints.checkRestore(Nothing(), passingOn: try file.page(at: offset))
            // A master of release 0.2.0 cannot check.
            guard let response = try await ifFound({ try await post(request) }) else {
                return
            }
            for piece in response.pieces {
                names.append("\(piece.name) (\(piece.bytes) bytes)")
                hint = response.hint
            }
        }
        guard !names.isEmpty else { return }
        let more =
            names.count > Self.namedLimit ? ", and \(names.count - Self.namedLimit) more" : ""
        throw Failure(
            "Some items in the backup are too large for this store, so nothing was changed",
            why: "Too large: \(names.prefix(Self.namedLimit).joined(separator: ", "))\(more)."
                .sanitized,
            next: "\(hint.sanitized), or restore into a cluster on SQLite or PostgreSQL"
        )
    }

    /// Sends every page and finishes the restore; returns the names already in use in the cluster.
    private func send(
        _ file: BackupReader,
        at path: String,
        with recovery: RecoveryFile?
    ) async throws(Failure) -> (taken: [String], revision: String) {
        let id = file.summary.id
        var taken: [String] = []
        do throws(Failure) {
            for (number, offset) in file.offsets.enumerated() {
                session.showProgress("Restoring: page \(number + 1) of \(file.offsets.count)")
                var page = try file.page(at: offset)
                if let recovery, page.objects != nil {
                    // If the file cannot decrypt the page's keys, its own keys may still fit.
                    var addition = BackupContents()
                    addition.keys = page.encryptedKeys.flatMap(recovery.decrypt) ?? recovery.keys
                    page = Encoded(reading: page.value.with(addition.value.object ?? [:]))
                }
                taken += try await post(Endpoints.restorePage(id, passingOn: page)).taken
            }
            return (taken, try await post(Endpoints.finishRestore(id)).revision.description)
        } catch {
            // After a rejection, rerunning the command without the fix would fail the same way.
            let fix = error.code == .failed ? error.next : nil
            let remedy = fix.map { "\($0); then " } ?? ""
            let option = given.text(Self.recoveryFile).map { " --recovery-file \($0)" } ?? ""
            throw Failure(
                error.code,
                "The restore is not finished",
                why: error.message,
                next: "\(remedy)rota cluster restore \((path + option).sanitized) again; "
                    + "data already restored is kept"
            )
        }
    }

    /// The name of the file; `-` stands for `stream`, which must not be a terminal.
    private func path(or stream: Terminal.Stream) throws(Failure) -> String {
        let path = given.argument("FILE") ?? ""
        let isTerminal = path == "-" && session.system.terminal.isTerminal(stream)
        guard !path.isEmpty, !isTerminal else {
            throw .usage("a backup needs a file name, such as rota.backup, or - and a pipe")
        }
        return path
    }

    private func post<Response>(
        _ request: EndpointRequest<Response>
    ) async throws(Failure) -> Response {
        try await retrying { try await api.change(request).response.content }
    }

    /// Retries `request`, so that a brief outage does not abort a long backup or restore.
    private func retrying<Response>(
        _ request: () async throws -> Response
    ) async throws(Failure) -> Response {
        for _ in 1..<Self.attemptLimit {
            if let answer = try await ignoring(.unreachable, in: request) { return answer }
            await session.system.clock.wait(Self.retryDelay)
        }
        do { return try await request() } catch { throw Failure(error) }
    }
}
