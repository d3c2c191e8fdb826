// A job's version history, and rollbacks.

package import API
internal import Fields
internal import Manifests
package import Vocabulary

extension JobService {
    /// A page of the versions before `cursor`, newest first, of a job that may have been deleted.
    package func versions(
        of name: String,
        before cursor: Int64 = .max,
        limit: Int = PageLimits.items,
        as caller: Caller
    ) async throws -> ListPage<Encoded<JobVersionView>> {
        let found = try await editor.tenancy.objectOrTombstone(caller.job(name))
        // For a missing job, `record` throws the error that suggests a similar name.
        let record = if let found { found } else { try await editor.record(caller.job(name)) }
        let present = record.version.rawValue
        let archive = editor.formerVersions(of: record.uid)
        let former = try await archive.newest(before: min(cursor, present), limit: limit)
        let all = former.documents + (present < cursor ? [EditTrail.version(of: record)] : [])
        var page = ListPage<Encoded<JobVersionView>>(limit: limit)
        // Leave the oldest version of a partial read to the next page, which has its predecessor.
        for index in all.indices.dropFirst(former.isAll ? 0 : 1).reversed() {
            // The UUID allows pinging the job, which counts as starting it.
            let shown = caller.may(.startJob) ? all[index] : PingUUID.hidden(in: all[index])
            var version = JobVersionView(lenient: shown)
            if index > 0, version.spec != nil {
                let name = ObjectHead(lenient: all[index - 1]).name
                version.diff =
                    SpecDiff.lines(fromName: name, to: version.head.name)
                    + EditTrail.diff(from: all[index - 1], to: all[index], using: SpecDiff.summary)
            }
            guard page.add(version, cursor: "\(version.head.version)") else { return page }
        }
        if !former.isAll { page.next = page.cursors.last }
        return page
    }

    /// Throws unless `caller` may act as a worker of the app whose executor received `run`.
    ///
    /// The job may have been edited or deleted since, and its name reused. So this checks the
    /// version that the run was claimed under, or the newest if that one is no longer retained.
    package func requireExecutor(of run: RunRecord, _ caller: Caller) async throws {
        var known: [Value] = []
        if let record = try await editor.current(run.name), record.uid == run.key.job {
            known = [ObjectDocument.value(of: record)]
        }
        let isClaimed = { (version: Value) in version.text("rev") == run.revision.description }
        if !known.contains(where: isClaimed) {
            // Versions come oldest first: keep the claimed one, or else the last that has a spec.
            var former: Value?
            try await editor.formerVersions(of: run.key.job).forEach { version in
                if version["spec"] != nil, former.map(isClaimed) != true { former = version }
            }
            if let former { known.insert(former, at: 0) }
        }
        let version = known.first(where: isClaimed) ?? known.last { $0["spec"] != nil }
        try caller.requireWorkerAccess(of: version?["spec"]?["executor"]?["app"]?.string ?? "")
    }

    /// The retained versions of a job that changed its spec, oldest first.
    package func specEdits(of record: ObjectRecord) async throws -> [ObjectHead] {
        var edits: [ObjectHead] = []
        var last: Value?
        func visit(_ version: Value) {
            guard let spec = version["spec"] else { return }
            if let last, last != spec { edits.append(ObjectHead(lenient: version)) }
            last = spec
        }
        try await editor.formerVersions(of: record.uid).forEach(visit)
        visit(ObjectDocument.value(of: record))
        return edits
    }

    /// The version `number` of the job `name`; throws if it is not retained or is a deletion.
    package func version(
        _ number: String,
        of name: String,
        as caller: Caller
    ) async throws -> JobVersionView {
        let end = Int64(number).map { min($0, .max - 1) + 1 } ?? 0  // Exclusive; avoids overflow.
        let found = try await versions(of: name, before: end, limit: 1, as: caller).items.first {
            $0.head.version == Int64(number) && $0.spec != nil
        }
        guard let found else {
            throw Problems.edits.versionNotKept(number.sanitized, name)
        }
        return found.content
    }

    /// Restores the spec of an earlier version as a new version, leaving the job's pause unchanged.
    ///
    /// A deleted job is recreated with the pause that it had in that version.
    package func rollBack(
        _ name: String,
        to number: String,
        expecting expectation: ObjectExpectation = .anything,
        as caller: Caller,
        _ intent: Intent = .once
    ) async throws -> WrittenObject {
        try caller.require(.editJob)
        let former = try await version(number, of: name, as: caller)
        let spec = former.spec?.value ?? [:]
        let update = putting(name, spec, restoring: former, expectation, as: caller)
        return try await editor.update(update, as: caller, intent)
    }
}
