// How a new token is written to the job list.

package import LockLease
package import Manifests
package import Vocabulary

extension TokenScope {
    /// Returns the edit that creates the token with `digest` and this scope.
    package func edit(for digest: Digest) -> ObjectEdit {
        ObjectEdit(
            key: Self.key(of: digest.description),
            expecting: .absent,
            uid: UID(digest.description),
            change: .put(body: body, policy: nil)
        )
    }
}
