// How every command deletes something.

internal import API
internal import Vocabulary

extension Session {
    /// Asks whoever types, deletes what is called `title`, and says so.
    ///
    /// - Parameters:
    ///   - title: Such as `user/ada`.
    ///   - belongings: What goes with it, in words.
    ///   - question: The request that deletes it.
    ///   - client: Another one than the session's.
    @discardableResult
    func delete<Answer>(
        _ title: String,
        with belongings: String? = nil,
        by question: Question<Answer>,
        at client: APIClient? = nil
    ) async throws(Failure) -> Answer {
        try confirm("Delete \(title)" + (belongings.map { " with \($0)" } ?? ""))
        let change = try await (client ?? api).change(question)
        report(
            "\(title) deleted",
            revision: change.revision,
            object: change.answer.value,
            as: [title]
        )
        return change.answer.content
    }
}
