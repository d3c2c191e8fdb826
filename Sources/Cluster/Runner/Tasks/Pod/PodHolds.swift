internal import Vocabulary

/// The times before which each kind of request is not sent, since Kubernetes would refuse it.
struct PodHolds: Sendable {
    /// Kinds are held separately, so that a busy log or a full quota delays no kill.
    enum Kind: Hashable, Sendable {
        case pods(method: String)
        case logs, events, reviews
        /// The creations with this ``PodPlan/demand``; a smaller Pod may still fit the quota.
        case quota(demand: Value)

        /// The path of the collection to which these requests go.
        func path(in namespace: String) -> String {
            switch self {
            case .pods, .logs, .quota: "api/v1/namespaces/\(namespace)/pods"
            case .events: "api/v1/namespaces/\(namespace)/events"
            case .reviews: "apis/authorization.k8s.io/v1/selfsubjectaccessreviews"
            }
        }
    }

    private var holds: [Kind: (until: MonotonicInstant, why: String)] = [:]

    /// Holds `kind` for `length`, but for at most five minutes.
    mutating func hold(_ kind: Kind, for length: Duration, why: String, at now: MonotonicInstant) {
        let until = now + min(max(.zero, length), .seconds(300))
        holds = holds.filter { now < $1.until }
        holds[kind] = (max(until, holds[kind]?.until ?? until), why)
    }

    /// Why `kind` is held, if it is.
    func reason(for kind: Kind, at now: MonotonicInstant) -> String? {
        holds[kind].flatMap { now < $0.until ? $0.why : nil }
    }
}
