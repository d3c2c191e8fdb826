// The errors for invalid fields in a request body.

package import Vocabulary

extension Reasons {
    package static let requests = RequestReasons()
}

/// The catalogue of validation errors that are specific to API request bodies.
package final class RequestReasons: Catalogue {
    package let rangeInvalid = PlainSentence(
        "range-invalid",
        "this is no range; write two offsets, the lesser first"
    )
    package let messageEmpty = PlainSentence("message-empty", "write a template, or title and text")
    package let tokenNameInvalid = PlainSentence(
        "token-name-invalid",
        "say in one line whom the token is for"
    )
    package let workerTokenNeedsApp = PlainSentence(
        "worker-token-needs-app",
        "a worker's token is for one app of one tenant; name them"
    )
}
