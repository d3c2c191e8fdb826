internal import Documents
internal import HTTPClient
internal import Vocabulary

/// The outcome of one request to an XXL-JOB executor.
struct ExecutorResponse: Sendable {
    let result: Result<HTTPClientResponse, HTTPClientError>
    /// The parsed response body; null if it is missing or not JSON.
    let body: Value

    init(_ result: Result<HTTPClientResponse, HTTPClientError>) {
        self.result = result
        body = ifSuccessful { try JSON.parse(result.get().body, limit: .max) } ?? .null
    }

    var status: Int? { ifSuccessful { try result.get().status } }
    var isSuccess: Bool { body["code"] == 200 }
    /// Whether the executor itself responded, rather than a proxy in its place.
    var isFromExecutor: Bool { status.map { !(502...504).contains($0) } ?? false }

    /// Whether the executor is busy with the job, if this responds to that query (`idleBeat`).
    var beat: ExecutorWatch.Beat? {
        guard isFromExecutor else { return nil }
        return isSuccess ? .idle : body["code"] == 500 ? .busy : .unsupported
    }

    /// The failure in a response to `run`; `nil` if the run has begun, or may have.
    var failure: RunMachine.Ending? {
        if case .failure(let error) = result, error.kind.isBeforeSending {
            return .failed("\(error)")
        }
        guard let status, !isSuccess else { return nil }
        // The executor for Go refuses with a list of callbacks.
        let entry = body.array?.first ?? body
        let message = ["msg", "handleMsg", "executeResult.msg"].compactMap(entry.text(at:)).first {
            !$0.isEmpty
        }
        guard let message else {
            if body == .null, (200..<300).contains(status) { return nil }
            let why = "the executor returned HTTP \(status), without a reason"
            // A proxy may return these two after it has passed the request on to the executor.
            return [502, 504].contains(status) ? .abandoned(why) : .failed(why)
        }
        let shown = CallbackOutcome(succeeded: false, message: message).message
        return .failed("the executor rejected the run: " + shown)
    }

    /// Returns the text of a response to `log`, and the number of the line to request next.
    ///
    /// `line` is the first line that was requested. The result is `nil` if there is no new text.
    func page(from line: Int) -> (text: String, next: Int)? {
        let candidates = ["content", "data"].compactMap { body[$0] }
        guard let page = candidates.first(where: { $0.object != nil }),
            let last = page.count("toLineNum"), (line..<Int(Int32.max)).contains(last)
        else { return nil }
        let text = page.text("logContent")
        // This is how pyxxl says that the run has not begun.
        guard !text.isEmpty, text != "No such logid logs." else { return nil }
        return (text.last?.isNewline == true ? text : text + "\n", last + 1)
    }
}
