import TestSupport
import Testing
import Vocabulary

@Suite(.tags(.integration))
struct `The test of a channel` {
    @Test func `claims nothing in its text, which is also shown when it is not sent`() async throws
    {
        let cluster = try await MasterCluster()
        let spec: Value = ["type": "sendmail", "to": "ada"]
        let channel: Value = ["kind": "channel", "name": "ops", "spec": spec]
        _ = try await cluster.ask("POST", "/v1/apply", ["items": [channel]])
        let message = try await cluster.ask("POST", "/v1/channels/ops:test", [:]).document
        #expect(message["state"] == "waiting")
        #expect(message["document"]?["text"] == "This is a test of the channel ops.")
        try await cluster.end()
    }
}
