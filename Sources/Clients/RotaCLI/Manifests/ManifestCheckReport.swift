internal import API
internal import ClusterAccess
internal import CommandTable
internal import Manifests
internal import Vocabulary

/// The result of `rota apply --check`, which validates manifests without contacting a cluster.
struct ManifestCheckReport {
    struct ValidationError {
        /// The file's path, or `nil` if the error is not specific to one file.
        var file: String?
        /// The manifest's position in the file, starting at 1.
        var document: Int?
        var title: String?
        var pointer = "#"
        let detail: String

        var value: Value {
            .sparse([
                "file": .of(file), "document": .of(document),
                "object": .of(title), "pointer": .string(pointer), "detail": .string(detail),
            ])
        }

        /// The error as one line, such as `jobs/etl.yaml: job/etl: spec/timeout: …`.
        var line: String {
            // Without a title, `detail` names the file, if any. The pointer loses its leading "#/".
            let location = title == nil ? [] : [file, title, String(pointer.dropFirst(2))]
            return (location + [detail]).compactMap(\.self)
                .filter { !$0.isEmpty }.joined(separator: ": ").sanitized
        }
    }

    private static let shownTitles = 10

    private let titles: [String]
    private let errors: [ValidationError]
    /// Descriptions of the checks that were skipped because they need a cluster.
    private var unchecked: [String] = []

    static func run(_ session: Session) throws(Failure) -> ExitCode {
        guard !session.invocation.flag("plan") else {
            throw .usage(
                "--check works offline and --plan compares with a cluster; use only one of them",
                next: "rota apply --check -f jobs/"
            )
        }
        let report = try Self(session)
        report.print(session)
        return report.errors.isEmpty ? .done : .failed
    }

    private init(_ session: Session) throws(Failure) {
        let files = try ManifestFiles.load(session)
        let query = try ApplyQuery(session.invocation)
        let check = ManifestCheck(
            files.manifests,
            for: session.settings.isTenantNamed ? session.settings.cluster.tenant : nil,
            pruning: query.pruned,
            assignment: query.marking,
            zones: session.zones,
            at: session.system.clock.now
        )
        let titles = files.manifests.map(OutputFormat.title)
        self.titles = titles
        var refusals: [(path: String?, failure: Failure)] = files.refusals.map { ($0, $1) }
        if let failure = ApplySize.refusal(of: files.manifests) { refusals.append((nil, failure)) }
        errors =
            refusals.map { file, failure in
                let sentences = [failure.what, failure.why].compactMap(\.self)
                return ValidationError(file: file, detail: sentences.joined(separator: ": "))
            }
            + check.errors.map { fieldError in
                ValidationError(
                    file: fieldError.index.map { files.origins[$0].path },
                    document: fieldError.index.map { files.origins[$0].document },
                    title: fieldError.index.map { titles[$0] },
                    pointer: fieldError.pointer,
                    detail: fieldError.detail
                )
            }
        if !check.externalReferences.isEmpty {
            let named = check.externalReferences.listed(atMost: Self.shownTitles)
            unchecked.append("whether the cluster has \(named)")
        }
        if !check.withHiddenSecrets.isEmpty {
            let named = check.withHiddenSecrets.listed(atMost: Self.shownTitles)
            unchecked.append("whether the cluster has the secrets of \(named)")
        }
        unchecked.append(
            "permissions, quotas, the store's size limit, and conflicts with existing objects"
        )
    }

    private func print(_ session: Session) {
        let value: Value = [
            "valid": .bool(errors.isEmpty), "manifests": .of(titles.count),
            "faults": .array(errors.map(\.value)), "unchecked": .of(unchecked),
        ]
        if session.printDocument(value, as: titles) { return }
        let count = titles.count.counted("manifest")
        if errors.isEmpty {
            session.report("\(count) checked, no errors", object: value, as: titles)
        } else {
            let sign = session.settings.styler.apply(.bad, "✕")
            session.printWrapped(errors.map { "\(sign) \($0.line)\n" }.joined(), indent: 2)
            session.printNote("\(errors.count.counted("error")); \(count) read.")
        }
        for check in unchecked {
            session.printWrappedNote("Not checked: \(check.sanitized).", indent: 2)
        }
    }
}
