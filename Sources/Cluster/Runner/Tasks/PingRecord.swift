internal import LogSink
internal import Platform
internal import Vocabulary

/// A task that prints a ping's text, and ends with the outcome that work outside Rota reported.
struct PingRecord: ProcesslessTask {
    init(_ inputs: [String: String], on loop: EventLoop, receive: @escaping TaskReceiver) {
        loop.call {
            receive(.output(.out, Array((inputs[PingTask.textInput] ?? "").utf8)))
            receive(.outputClosed)
            let status = inputs[PingTask.exitInput].flatMap { UInt8($0) }.map {
                ExitStatus.code(.init($0))
            }
            receive(.ended(.judged(status, failure: inputs[PingTask.failureInput])))
        }
    }

    func end(_ signal: EndSignal, in snapshot: ProcessSnapshot) {}
}
