// The confirmation and deletion steps shared by commands.

internal import API
internal import CommandTable
internal import Vocabulary

extension Session {
    /// Throws if no `noun` is called `name`, so that the user is not asked to confirm in vain.
    ///
    /// With `--yes`, or if the names cannot be listed, the check is left to the request itself.
    func requireExisting(_ noun: Noun, called name: String) async throws(Failure) {
        guard !invocation.has(RotaTable.confirmed),
            let names = await ifSuccessful({ try await noun.names(with: name, self) }),
            !names.contains(where: { $0.word == name })
        else { return }
        throw noun.missing(name)
    }

    /// Asks for confirmation, deletes the object `title`, such as `user/ada`, and reports that.
    ///
    /// `belongings` says what is deleted with the object, and `client` replaces the session's.
    ///
    /// - Throws: If the user does not confirm, or the master rejects the request.
    @discardableResult
    func delete<Response>(
        _ title: String,
        with belongings: String? = nil,
        by request: EndpointRequest<Response>,
        at client: APIClient? = nil
    ) async throws(Failure) -> Response {
        try confirm("Delete \(title)" + (belongings.map { " with \($0)" } ?? ""))
        let change = try await (client ?? api).change(request)
        report(title, "deleted", change)
        return change.response.content
    }
}
