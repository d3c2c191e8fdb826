// What a job has been, and going back to it.

internal import LockLease
internal import Manifests
package import Vocabulary

extension Operations {
    /// The kept versions of a job, also of a deleted one, newest first.
    ///
    /// Each is an ``ObjectDocument`` with the `diff` to the one before it.
    package func versions(of name: String, as caller: Caller) async throws(Problem) -> [Value] {
        let found = try await ask { store async throws(StoreError) in
            try await store.object(caller.job(name))
        }
        let record = if let found { found } else { try await editor.record(caller.job(name)) }
        let former = try await Ledger(store).values(under: EditTrail.versions(of: record.uid)).map(
            \.value
        )
        let all =
            former.filter { $0["version"]?.integer ?? 0 < record.version.rawValue } + [
                ObjectDocument.value(of: record)
            ]
        return all.indices.reversed().map { index in
            let isEdit = index > 0 && all[index]["spec"] != nil
            return all[index].with([
                "diff": .of(isEdit ? EditTrail.diff(from: all[index - 1], to: all[index]) : [])
            ])
        }
    }

    /// One of ``versions(of:as:)`` that has a spec.
    package func version(
        _ number: String,
        of name: String,
        as caller: Caller
    ) async throws(Problem) -> Value {
        let found = try await versions(of: name, as: caller).first {
            $0["version"] == .of(Int(number)) && $0["spec"] != nil
        }
        guard let found else {
            throw Problem(
                .notFound,
                "No version \(number.plain) of \(name) is kept.",
                hint: "rota job history \(name)"
            )
        }
        return found
    }

    /// Gives a job the spec of a former version, as a new version; its pause stays as it is.
    ///
    /// A deleted job is made anew, with the pause that it had in that version.
    package func rollBack(
        _ name: String,
        to number: String,
        expecting expectation: ObjectExpectation = .anything,
        as caller: Caller,
        _ intent: Intent = .once
    ) async throws(Problem) -> WrittenObject {
        try caller.demand(.editJob)
        let former = try await version(number, of: name, as: caller)
        return try await rebased(expectation) { () async throws(Problem) in
            try await putJob(
                name,
                former["spec"] ?? [:],
                restoring: former,
                expecting: expectation,
                as: caller,
                intent
            )
        }
    }
}
