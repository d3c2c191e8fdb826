internal import API
internal import CommandTable
internal import Fields
internal import Manifests
internal import Vocabulary

/// The `export` command, which writes a tenant as manifests, in dependency order and then by name.
struct ManifestExport {
    private let session: Session
    /// Exports only the objects applied with this `--set` name; `nil` exports everything.
    private let applySet: String?
    private var manifests: [Manifest] = []
    /// The tenant's settings, if they are exported.
    private var settings = TenantSpec.blank

    static func run(_ session: Session) async throws(Failure) {
        let named = session.invocation.arguments("KIND")
        var export = Self(session: session, applySet: try session.invocation.applySet())
        for subject in Manifest.Subject.allCases
        where named.isEmpty || named.contains(subject.kindName) {
            do throws(Failure) {
                try await export.add(subject)
            } catch {
                // The first release lacks these kinds, and not every token may read them.
                guard named.isEmpty, !subject.isRequiredInExport,
                    [.notFound, .notAllowed].contains(error.code)
                else { throw error }
                session.printNote("Not exported: the kind \(subject.kindName). \(error.what)")
            }
        }
        if let applySet = export.applySet, export.manifests.isEmpty, named.isEmpty {
            throw Failure(
                .notFound,
                "Nothing to export: no object was applied with --set \(applySet)",
                next: "rota export"
            )
        }
        if named.isEmpty {
            session.printNote(
                "Not exported: users, tokens, silences, manually added executors, and the values "
                    + "of encrypted secrets."
            )
        }
        let written = export.manifests.map(\.encoded)
        if let folder = session.invocation.text("split") {
            return try export.write(ApplySize.batches(of: written), into: folder)
        }
        let format = session.settings.format.isForPeople ? .yaml : session.settings.format
        session.print(format.text(ofAll: written) ?? "")
        if format != .name, let refusal = ApplySize.refusal(of: written) {
            session.warn(
                """
                \(refusal.what).\n  Try: rota export --split FOLDER, which writes several smaller \
                files
                """
            )
        }
    }

    /// Writes each batch to a file in `folder`, with names that sort in apply order.
    private func write(_ batches: [[Value]], into folder: String) throws(Failure) {
        guard !folder.isEmpty else { throw .usage("--split needs a folder name, such as export/") }
        let files = session.system.files
        // Treat an unreadable folder as not empty.
        let hasOnlyHiddenFiles = files.names(in: folder)?.allSatisfy { $0.hasPrefix(".") }
        let isEmptyOrMissing = hasOnlyHiddenFiles ?? !files.isFolder(folder)
        guard isEmptyOrMissing else {
            throw Failure(
                "\(folder.sanitized) is not empty",
                why: "Its existing files would be applied along with the export. Name a new folder."
            )
        }
        let width = String(batches.count).count
        for (number, batch) in zip(1..., batches) {
            let text = OutputFormat.yaml.text(ofAll: batch) ?? ""
            try session.write(text, to: "\(folder)/part-\(number.padded(to: width)).yaml")
        }
        session.printNote(
            "Wrote \(batches.count.counted("file")). To apply them in turn: for part in "
                + "\(folder.sanitized)/*.yaml; do rota apply -f \"$part\" || break; done"
        )
    }

    private mutating func add(_ subject: Manifest.Subject) async throws(Failure) {
        switch subject {
        case .tenant: if applySet == nil { try await addSettings() }
        case .object(let kind):
            let all = try await session.api.objects(of: kind)
            let selected = all.filter { applySet == nil || $0.head.applySet == applySet }
            let byName = selected.sorted { $0.head.name < $1.head.name }
            manifests += byName.map { manifest(of: $0, kind) }
        }
    }

    /// Adds the tenant's settings except quotas, which are per cluster and only its admins may set.
    private mutating func addSettings() async throws(Failure) {
        // Treat a missing tenant as empty, as the list endpoints do.
        guard let (name, tenant) = try await session.ownTenant() else { return }
        settings = tenant.read()
        if !settings.quotas.isEmpty {
            session.printNote(
                "Not exported: quotas. To see them: rota tenant show \(name.sanitized) -o yaml"
            )
        }
        let own = (tenant.value.object ?? [:]).filter { field, value in
            field != TenantSpec.quotasField && value != "" && value != [:]
        }
        if !own.isEmpty { manifests.append(Manifest(.tenant, name: nil, spec: .object(own))) }
    }

    private func manifest(of object: Encoded<AnyObjectView>, _ kind: ManifestKind) -> Manifest {
        let spec = kind == .job ? JobDocument.keepingTimes(of: object.spec) : object.spec
        var manifest = Manifest(.object(kind), name: object.head.name, spec: spec)
        manifest.applySet = object.head.applySet
        // Export the pause, so that a paused job does not start on another cluster.
        let status = kind == .job ? JobView(lenient: object.value).status : nil
        manifest.pause = status?.pause?.pause
        if status?.plannedPauses.isEmpty == false {
            session.printWarnings(["its planned pauses are not exported"], about: manifest.title)
        }
        // A job that predates a tenant default would otherwise acquire it when recreated.
        manifest.takesTenantDefaults = manifest.spec(under: settings, replacing: nil) == spec
        if PingUUID.text(in: spec) == PingUUID.placeholder {
            session.printWarnings(
                [
                    "ping.uuid is hidden from users with the reader role; fill it in before "
                        + "you apply this manifest elsewhere"
                ],
                about: manifest.title
            )
        }
        return manifest
    }
}

extension Manifest.Subject {
    /// Whether this is a primary kind, such as jobs, which an export must never skip.
    fileprivate var isRequiredInExport: Bool {
        guard case .object(let kind) = self else { return false }
        return kind.objectKind.owner == .tenantPrimary
    }
}
