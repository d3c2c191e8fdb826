// A webhook request with valid credentials that its job could not use.
//
// Webhook requests are stored as timers. An unusable one is stored as a failed timer, so that it
// can be retried once the job has been corrected.

/// What a failed timer keeps of a refused webhook request, so that it can be evaluated again.
///
/// The body is the timer's payload, unless it is not UTF-8.
package struct RefusedHookDelivery: Equatable, Sendable {
    /// Why the request was refused; it quotes nothing of the request, because alerts show it.
    package var reason: Reason
    /// The headers without credentials, by lowercased name.
    package var headers: [String: String] = [:]
    /// The body, if it is not UTF-8.
    package var binaryBody: [UInt8] = []
    /// The key under which a retry has filed the request; this timer then no longer holds it.
    package var successor: TimerKey?
    /// Whether it may repeat a request that release 0.3.0 accepted; only a retry can then start it.
    package var mayBeRepeat = false

    package init(_ reason: Reason) { self.reason = reason }

    var byteCount: Int { headers.byteCount + binaryBody.count }
}

extension TimerRecord {
    /// The refused webhook request that this timer stands for, if any.
    package var refusal: RefusedHookDelivery? { plan.data.refusal }
}
