// Waiting for what a master will say later: how long, and across how many failures.

internal import API
internal import Vocabulary

/// How many failures in a row are borne by a command whose masters have answered before.
struct Patience {
    /// Whether any master has answered; one that never did is not waited for.
    enum Beginning { case unreached, reached }

    /// With a second between them: time for a master to be started anew.
    private static let limit = 60
    static let pause = Duration.seconds(1)

    private var beginning: Beginning
    private var failures = 0

    init(_ beginning: Beginning) {
        self.beginning = beginning
    }

    /// A master has answered, though with nothing that counts.
    mutating func reach() { beginning = .reached }

    mutating func renew() {
        beginning = .reached
        failures = 0
    }

    /// Bears one failure more, or throws it.
    mutating func bear(_ failure: Failure) throws(Failure) {
        failures += 1
        guard failure.code == .unreachable, beginning == .reached, failures < Self.limit else {
            throw failure
        }
    }
}

/// Asks again and again, across a master that is away for a while.
struct RetryingPoller {
    private let session: Session
    private let deadline: Deadline
    /// By path, so that a question which is answered does not hide one that never is.
    private var patience: [String: Patience] = [:]
    private var hasFailed = false

    init(_ session: Session, _ deadline: Deadline) {
        self.session = session
        self.deadline = deadline
    }

    /// The answer; `nil` if there is none now and patience is left.
    mutating func get<Answer>(
        _ question: Question<Answer>
    ) async throws(Failure) -> Written<Answer>? {
        do throws(Failure) {
            let answer = try await session.api.get(question, until: deadline)
            patience[question.path] = nil
            hasFailed = false
            return answer
        } catch {
            try patience[question.path, default: Patience(.reached)].bear(error)
            hasFailed = true
            return nil
        }
    }

    /// Waits until the next question; longer after a failure.
    func pause(_ pace: Duration, while why: String) async throws(Failure) {
        try await deadline.pause(hasFailed ? Patience.pause : pace, while: why)
    }
}
