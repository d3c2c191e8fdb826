// The callback that reports the end of a run's asynchronous work to its node.

package import Fields
package import Vocabulary

extension Endpoints {
    /// Ends a waiting run; the path's token is the only credential, so body size is checked first.
    package static let callback = Endpoint<CallbackPath, Nothing, CallbackRequest, Nothing>(
        method: .post,
        "/v1/runs/{id}/callback/{token}",
        "Ends a run that waits for a callback",
        media: [EndpointDescription.text],
        [.readsRawBody]
    )
}

/// A run, and the token that it has given out for its callback.
package typealias CallbackPath = PathPair<CallbackRequest>

extension CallbackPath {
    package var run: RunID { RunID(segments.first ?? "") }
    package var token: String { segments.last ?? "" }
}

/// The outcome that a server reports after it has answered an HTTP task with 202.
///
/// The process that runs tasks has its own parser for this body; a test checks that the two agree.
package struct CallbackRequest: PayloadStruct {
    package enum End: String, WireEnum { case succeeded, failed }

    package var state = OpenEnum(End.succeeded)
    package var message = ""

    package static let table = FieldTable<Self>([
        .always("state", \.state, "The run's final state.", as: "failed"),
        .defaulted(
            "message",
            \.message,
            "The reason for the outcome, truncated to 1,024 characters.",
            as: "no such file"
        ),
    ])
}
