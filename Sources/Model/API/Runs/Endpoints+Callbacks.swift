// The end of a run's asynchronous work, told to its node.

package import Fields
package import Vocabulary

extension Endpoints {
    /// The token in its path is all that a caller has, so the size of its body is bounded first.
    package static let callback = Endpoint<CallbackPath, Nothing, CallbackRequest, Nothing>(
        .post,
        "/v1/runs/{id}/callback/{token}",
        "Ends a run that waits for a callback",
        media: [EndpointDescription.text],
        [.takesBytes]
    )
}

/// A run, and the token that it has given out for its callback.
package struct CallbackPath: PathSteps {
    package static let stepCount = 2

    package let run: RunID
    package let token: String

    package init(steps: [String]) {
        run = RunID(steps.first ?? "")
        token = steps.last ?? ""
    }

    package var steps: [String] { [run.text, token] }
}

/// How the work has ended; the runner reads it, and a test holds the two together.
package struct CallbackRequest: Payload {
    /// The ends that can be told.
    package enum End: String, Worded { case succeeded, failed }

    package var state = Word(End.succeeded)
    package var message = ""

    package init() {}

    package static let table = FieldTable<Self>([
        .always("state", \.state, "What the run becomes.", as: "failed"),
        .standard("message", \.message, "Why; 1,024 characters are kept.", as: "no such file"),
    ])
}
