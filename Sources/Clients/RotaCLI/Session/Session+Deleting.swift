// How every command deletes something.

internal import API
internal import CommandTable
internal import Vocabulary

extension Session {
    /// Fails for a `name` that no `noun` has, before anybody is asked to confirm what cannot be.
    ///
    /// With `--yes`, and for whoever may not list them, the request itself finds that out.
    func demand(_ noun: Noun, called name: String) async throws(Failure) {
        guard !invocation.has(RotaTable.confirmed),
            let names = await ifSuccessful({ try await noun.names(with: name, self) }),
            !names.contains(where: { $0.word == name })
        else { return }
        throw noun.missing(name)
    }

    /// Asks whoever types, deletes what is called `title`, and says so.
    ///
    /// - Parameters:
    ///   - title: Such as `user/ada`.
    ///   - belongings: What goes with it, in words.
    ///   - question: The request that deletes it.
    ///   - version: That which it still has to have.
    ///   - client: Another one than the session's.
    /// - Returns: What the master has answered.
    /// - Throws: That nobody has said yes, or the master's refusal.
    @discardableResult
    func delete<Answer>(
        _ title: String,
        with belongings: String? = nil,
        by question: Question<Answer>,
        ifVersion version: Int64? = nil,
        at client: APIClient? = nil
    ) async throws(Failure) -> Answer {
        try confirm("Delete \(title)" + (belongings.map { " with \($0)" } ?? ""))
        let change = try await (client ?? api).change(question, ifVersion: version)
        report(
            "\(title) deleted",
            revision: change.revision,
            object: change.answer.value,
            as: [title]
        )
        return change.answer.content
    }
}
