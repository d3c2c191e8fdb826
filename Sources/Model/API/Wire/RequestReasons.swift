// The errors for invalid fields in a request body.

package import Vocabulary

extension Reasons {
    package static let requests = RequestReasons()
}

/// The catalogue of validation errors that are specific to API request bodies.
package final class RequestReasons: Catalogue {
    package let rangeInvalid = PlainSentence(
        "range-invalid",
        "this is not a valid byte range; write two offsets, the smaller first"
    )
    /// The error for a message with both a template and its own text; its code must not change.
    package let templateWithOwnText = PlainSentence(
        "message-empty",
        """
        a message with a template cannot have its own title or text; write a template, or title \
        and text
        """
    )
    package let tokenNameInvalid = PlainSentence(
        "token-name-invalid",
        "give the token a one-line name that says who uses it"
    )
    package let backupTokenNeedsCluster = PlainSentence(
        "backup-token-needs-cluster",
        "a backup token is for all tenants and no app; add --cluster, or set the tenant to *"
    )
    package let appNeedsTenantRole = PlainSentence(
        "app-needs-tenant-role",
        "an app limits a role in one tenant; give such a role, and no cluster role"
    )
    package let workerTokenNeedsApp = PlainSentence(
        "worker-token-needs-app",
        "a worker token is limited to one app of one tenant; specify both"
    )
}
