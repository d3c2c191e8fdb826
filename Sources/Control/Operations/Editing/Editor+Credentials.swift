// Refuses edits that would show a password or a token to everyone who can read jobs.

internal import Documents
internal import LockLease
internal import Vocabulary

extension Editor {
    /// Refuses an edit that puts a job's credentials into a header in plain text.
    ///
    /// A header that the job already has may stay, so that such jobs from older releases can be
    /// paused, edited and applied again.
    static func checkCredentials(_ steps: [Replacement]) throws {
        for (edit, former) in steps where edit.key.kind == .job {
            for header in credentialsInClear(edit.body)
            where !credentialsInClear(former?.body).contains(where: { $0 == header }) {
                throw Problems.edits.headerExposed(edit.key.name, header.name)
            }
        }
    }

    private static func credentialsInClear(_ body: [UInt8]?) -> [(name: String, value: String)] {
        guard let body, let spec = JSON.parseIfValid(body)?["spec"] else { return [] }
        return CredentialHeader.plaintextHeaders(in: spec)
    }
}
