// The endpoint that lists a job's deliveries, the requests that its webhook has received.
//
// Each accepted request creates a timer.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let deliveries = GetEndpoint<String, DeliveriesQuery, DeliveryListing>(
        "/v1/jobs/{name}/deliveries",
        "Lists the recent requests to a job's webhook, newest first"
    )
}

package typealias DeliveryListing = Listing<DeliveryView, DeliveryCounts>

/// How a request to a webhook was handled.
package enum DeliveryResult: String, WireEnum {
    case accepted, repeated, ignored
    /// The credentials were valid, but the request could not be used.
    case refused
    /// The request was refused without valid credentials.
    case unverified
}

/// Which of a job's deliveries are listed.
package struct DeliveriesQuery: PayloadStruct {
    package var result: OpenEnum<DeliveryResult>?

    package static let table = FieldTable<Self>([
        .optional("result", \.result, "Only deliveries with this result.")
    ])
}

/// How many requests a job's webhook has received.
package struct DeliveryCounts: PayloadStruct {
    package var counts: [String: Int] = [:]

    package static let table = FieldTable<Self>([
        .always(
            "counts",
            \.counts,
            "The number of requests with each result, including those that are no longer listed.",
            as: ["accepted": 1200]
        )
    ])
}

/// One request to a webhook, or several with the same result, timer and reason.
package struct DeliveryView: PayloadStruct {
    package var at = Instant.epoch
    package var result = OpenEnum(DeliveryResult.accepted)
    package var count = 1
    package var key: String?
    package var reason = ""
    package var reasons: [Reason] = []

    package static let table = FieldTable<Self>([
        .always("at", \.at, "When the newest of these requests was handled."),
        .always(
            "result",
            \.result,
            "How it was handled; `refused` had valid credentials, and `unverified` had none."
        ),
        .always("count", \.count, "The number of requests that this entry stands for.", as: 1),
        .always("timer", \.key, "The key of the timer that holds the request.", as: "evt_1"),
        .always("reason", \.reason, "Why the request had this result.", as: "/ref is missing"),
        .coded("reason", \.reasons),
    ])
}
