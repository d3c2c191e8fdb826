import Documents
import Fields
import Testing
import Vocabulary

@testable import Messages

@Suite struct `The size of messages` {
    private let values = ["parameters.a": String(repeating: "x", count: 4_096)]

    private func text(_ repeats: Int) -> Value {
        .string(String(repeating: "{{parameters.a}}", count: repeats))
    }

    /// How many messages `task` makes, or why none.
    private func outcome(_ task: MessageTask, rows: Int = 0, limit: Int) -> String {
        var rules = MessageRules()
        rules.add(
            ObjectKey(tenant: "acme", kind: .channel, name: "ops"),
            body: ["spec": ["type": "webhook"]]
        )
        do throws(ValidationError) {
            let messages = try Mailing(task, in: "acme", rules: rules).messages(
                from: "li",
                on: "now",
                values: values,
                table: [["n"]] + (0..<rows).map { ["\($0)"] },
                limit: limit,
                at: start
            )
            return "\(messages.count)"
        } catch { return error.detail }
    }

    @Test func `counts once for each recipient`() {
        // Each repeat adds 4 KiB, so 50 recipients make 1,000 KiB with five, and 1,200 with six.
        var task = MessageTask(channel: "ops", template: ["text": text(5)])
        task.recipients = (0..<50).map { "r\($0)" }
        #expect(outcome(task, limit: 1 << 20) == "50")
        task.template = ["text": text(6)]
        #expect(outcome(task, limit: 1 << 20).contains("exceed 1MB"))
    }

    @Test func `adds up over the rows`() {
        var task = MessageTask(channel: "ops", template: ["text": text(1)])
        // Each row has its own recipient, and so makes one message of about 4 KiB.
        task.recipients = ["{{row.n}}"]
        #expect(outcome(task, rows: 20, limit: 100 << 10) == "20")
        #expect(outcome(task, rows: 30, limit: 100 << 10).contains("exceed 100KB"))
    }

    @Test func `counts what is filled into recipients, though little of it is kept`() {
        var task = MessageTask(channel: "ops", template: ["text": "hello"])
        // The 30 recipients expand to 120 KiB, but are all the same and get one message.
        task.recipients = Array(repeating: "{{parameters.a}}", count: 30)
        #expect(outcome(task, limit: 200 << 10) == "1")
        #expect(outcome(task, limit: 100 << 10).contains("exceed 100KB"))
    }

    @Test func `adds up over the parts of a document while it is filled`() throws {
        let template = MessageTemplate(
            TemplateSpec(lenient: [
                "text": text(1), "fields": ["a": text(1)], "links": ["b": text(1)],
            ]),
            language: nil
        )
        // Three texts and two names.
        let size = 3 * 4_096 + 2
        #expect(try template.document(values, limit: size).links.count == 1)
        #expect(throws: Mailing.tooLong) { try template.document(values, limit: size - 1) }
    }

    @Test func `is cut where the form of a channel repeats a field`() throws {
        let form = String(repeating: "{{field.a}}", count: 40)
        let http = channel(
            .http,
            [
                "url": "https://example.com/", "encoding": "text", "headers": ["X": .string(form)],
                "body": .string(form),
            ]
        )
        var large = message()
        large.document.fields = [.init("a", String(repeating: "x", count: 20_000))]
        let request = http.request(large, at: start)
        let header = try #require(request.headers.first { $0.name == "X" }).value
        #expect(header.hasPrefix("xxx") && header.utf8.count <= Channel.fieldBytes)
        // The body is not cut: it has the field's 20,000 bytes 40 times.
        #expect(request.body.count == 800_000)
    }
}
