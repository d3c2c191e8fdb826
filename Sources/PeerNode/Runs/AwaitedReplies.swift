internal import Messages
internal import Vocabulary

/// The requests to a runner that have no response yet, by their numbers.
struct AwaitedReplies {
    enum Request {
        case callback(CheckedContinuation<Bool?, Never>)
        case delivery(CheckedContinuation<Attempt, Never>)
        case workerReport(CheckedContinuation<Value?, Never>)
        /// A ping that checks the runner during the message delivery with this number.
        case pingDuringDelivery(Int64)
        /// A ping whose response confirms all orders that were sent before it.
        case pingAfterOrders

        /// Tells the caller, if one waits, that no response will come.
        func fail() {
            switch self {
            case .callback(let caller): caller.resume(returning: nil)
            case .workerReport(let caller): caller.resume(returning: nil)
            case .delivery(let caller):
                let why = "the node's runner did not respond"
                caller.resume(returning: Attempt.hostFailure(.unknown, why).heldUp)
            case .pingDuringDelivery, .pingAfterOrders: break
            }
        }
    }

    private var lastNumber: Int64 = 0
    private var requests: [Int64: Request] = [:]

    var hasDeliveries: Bool {
        requests.values.contains { if case .delivery = $0 { true } else { false } }
    }

    /// Returns an unused number, under which `request` is kept if there is one.
    mutating func add(_ request: Request?) -> Int64 {
        lastNumber += 1
        requests[lastNumber] = request
        return lastNumber
    }

    func contains(_ number: Int64) -> Bool { requests[number] != nil }

    mutating func remove(_ number: Int64) -> Request? { requests.removeValue(forKey: number) }

    mutating func failAll() {
        for request in exchange(&requests, with: [:]).values { request.fail() }
    }
}
