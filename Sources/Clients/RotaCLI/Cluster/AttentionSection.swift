// Prints the open problems that need attention.

internal import API
internal import CommandTable
internal import Messages
internal import Vocabulary

/// The section `NEEDS ATTENTION` of `rota status` and `rota job show`.
struct AttentionSection: CommandHandler {
    let session: Session

    /// Prints the problems of one job, if it has any.
    func print(ofJob job: String) async {
        let query = modified(AttentionQuery()) { $0.job = job }
        do throws(Failure) {
            let found = try await api.get(Endpoints.attention(query: query)).content
            guard !found.items.isEmpty else { return }
            print(found.items, lastLines: found.lastLines, ofAllTenants: false)
        } catch {
            // An app's token may read its jobs, but no problems.
            guard error.code != .notAllowed else { return }
            session.warn("The job's problems could not be read: \(error.why ?? error.what)")
        }
    }

    func print(_ items: [AttentionView], lastLines: [RunID: String], ofAllTenants: Bool) {
        session.print("\n" + styler.apply(.bold, "NEEDS ATTENTION") + "\n")
        session.printWrapped(text(of: items, lastLines, ofAllTenants), indent: 6)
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
            return ((tenant ?? "") + (item.job.isEmpty ? app ?? "" : item.job)).sanitized
        }
        let width = names.map(\.displayWidth).max() ?? 0
        return zip(names, items).map { name, item in
            let annotations = annotations(of: item).joined(separator: "; ").sanitized
            let other = isOfAllTenants ? item.tenant : given.text(GlobalOption.tenant)
            var summary = item.summary.sanitized
            let repeatedHint = "; see \(item.hint)"
            if summary.hasSuffix(repeatedHint) { summary.removeLast(repeatedHint.count) }
            let hint = item.hint.sanitized.inTenant(other)
            let end =
                item.run.flatMap { lastLines[$0] }.map {
                    "\n      \($0.withoutColours.sanitized)\n"
                } ?? "\n"
            return "  " + (item.silence == nil ? styler.apply(.warning, "!") : "–") + " "
                + name.rightPadded(to: width) + "  "
                + times.localized(summary)
                + (annotations.isEmpty ? "" : " (\(annotations))")
                + (hint.isEmpty ? "" : "    \(styler.apply(.dim, hint))") + end
        }.joined()
    }

    /// Returns the remarks shown in parentheses after an incident, such as who silenced it.
    private func annotations(of item: AttentionView) -> [String] {
        let others = item.incidentKinds.dropFirst().map(\.text).joined(separator: ", ")
        return [
            item.isUnstable ? "unstable" : nil, item.isPaused ? "paused" : nil,
            item.healthySince.map {
                "healthy since \(times.absolute(Instant(unixSeconds: $0.unixSeconds)))"
            },
            others.isEmpty ? nil : "also \(others)",
            item.silence.map {
                $0.incident == nil ? "silenced by \($0.author)" : "acknowledged by \($0.author)"
            },
        ].compactMap(\.self)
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
