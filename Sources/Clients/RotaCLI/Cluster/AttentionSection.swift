// Prints the open problems that need attention.

internal import API
internal import Messages
internal import Vocabulary

/// The section `NEEDS ATTENTION` of `rota status` and `rota job show`.
struct AttentionSection: CommandHandler {
    let session: Session

    /// If at least this many jobs have the same known cause, they share a line.
    private static let foldCount = 3

    /// Prints the problems of one job, if it has any.
    func print(ofJob job: String) async {
        guard let found = await problems(ofJob: job), !found.items.isEmpty else { return }
        print(found.items, lastLines: found.lastLines, ofAllTenants: false)
    }

    /// The open problems of `job` and of its app; `nil` if they cannot be read.
    func problems(ofJob job: String) async -> AttentionListView? {
        let query = AttentionQuery { $0.job = job }
        do throws(Failure) {
            return try await api.get(Endpoints.attention(query: query)).content
        } catch {
            // An app's token may read its jobs, but no problems.
            guard error.code != .notAllowed else { return nil }
            session.warn("The job's problems could not be read: \(error.detail)")
            return nil
        }
    }

    /// The lines with which `rota why` begins: each problem of `job`, and its next step, unless
    /// that is to ask why about `time`, which the rest of the answer explains.
    func lines(of problems: [AttentionView], job: String, at time: Instant) -> [String] {
        let asked = ["rota why \(job)", "rota why \(job) --at \(time)"]
        return problems.flatMap { item in
            let notes = annotations(of: item).joined(separator: "; ")
            let problem =
                "problem   " + item.summaryWithoutHint + (notes.isEmpty ? "" : " (\(notes))")
            let step = item.hint.inTenant(given.text(GlobalOption.tenant))
            return asked.contains(item.hint) ? [problem] : [problem, "fix       " + step]
        }
    }

    func print(_ items: [AttentionView], lastLines: [RunID: String], ofAllTenants: Bool) {
        session.print("\n" + styler.apply(.bold, "NEEDS ATTENTION") + "\n")
        session.printWrapped(text(of: Self.folding(items), lastLines, ofAllTenants), indent: 6)
    }

    /// Replaces the problems of a tenant's jobs that have one known cause by a single item.
    private static func folding(_ items: [AttentionView]) -> [AttentionView] {
        func groupKey(_ item: AttentionView) -> [String?]? {
            // Only unsilenced problems of jobs fold, and only if their known cause is not a job's
            // problem, since such a cause applies only within one chain.
            guard !item.job.isEmpty, item.silence == nil, item.cause?.known?.isOfJob == false else {
                return nil
            }
            return [item.tenant, item.cause?.text, item.kind.text]
        }
        let groups = Dictionary(grouping: items, by: groupKey)
        return items.compactMap { item in
            guard let group = groupKey(item).flatMap({ groups[$0] }), group.count >= foldCount
            else {
                return item
            }
            // The folded item takes the place of the group's first.
            guard group[0].job == item.job else { return nil }
            let names = group.map(\.job).listed(atMost: 10)
            var folded = AttentionView()
            (folded.tenant, folded.hint) = (item.tenant, "rota incident list")
            folded.summary =
                "\(group.count) jobs were affected by \(item.cause?.text ?? ""): \(names)"
            return folded
        }
    }

    /// Formats each open problem with its suggested command and its run's last log line.
    private func text(
        of items: [AttentionView],
        _ lastLines: [RunID: String],
        _ isOfAllTenants: Bool
    ) -> String {
        let names = items.map { item in
            let tenant = isOfAllTenants ? item.tenant.map { $0 + ": " } : nil
            let app = item.kind.known == .worker ? item.reason?.values["app"]?.string : nil
            let subject: String? = item.job.isEmpty ? app : item.job
            return ((tenant ?? "") + (subject ?? "")).sanitized
        }
        let width = names.map(\.displayWidth).max() ?? 0
        return zip(names, items).map { name, item in
            let annotations = annotations(of: item).joined(separator: "; ").sanitized
            let tenant = isOfAllTenants ? item.tenant : given.text(GlobalOption.tenant)
            let summary = item.summaryWithoutHint.sanitized
            let hint = item.hint.sanitized.inTenant(tenant)
            let lastLine = item.run.flatMap { lastLines[$0] }
            let logLine = lastLine.map { "\n      \($0.withoutColours.sanitized)\n" } ?? "\n"
            let sign = item.silence == nil ? styler.apply(.warning, "!") : "–"
            return "  \(sign) \(name.rightPadded(to: width))  "
                + times.localized(summary)
                + (annotations.isEmpty ? "" : " (\(annotations))")
                + (hint.isEmpty ? "" : "    \(styler.apply(.dim, hint))") + logLine
        }.joined()
    }

    /// Returns the remarks shown in parentheses after an incident, such as who silenced it.
    private func annotations(of item: AttentionView) -> [String] {
        let others = item.incidentKinds.dropFirst().map(\.text).joined(separator: ", ")
        return [
            item.isUnstable ? "unstable" : nil, item.isPaused ? "paused" : nil,
            item.healthySince.map { "healthy since \(times.absolute($0.toTheSecond))" },
            others.isEmpty ? nil : "also \(others)",
            item.silence.map {
                $0.incident == nil ? "silenced by \($0.author)" : "acknowledged by \($0.author)"
            },
        ].compactMap(\.self)
    }
}

extension AttentionView {
    fileprivate var summaryWithoutHint: String {
        let repeated = "; see \(hint)"
        return summary.hasSuffix(repeated) ? String(summary.dropLast(repeated.count)) : summary
    }
}

extension AttentionListView {
    /// The last log line of each failed run that a problem names.
    var lastLines: [RunID: String] {
        var lines: [RunID: String] = [:]
        for item in items {
            if let run = item.run, let line = item.lastLine { lines[run] = line }
        }
        return lines
    }
}
