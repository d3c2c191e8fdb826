// Sending messages, and their log.

internal import API
internal import Documents
internal import Fields
internal import HTTPService
internal import Manifests
internal import MemberAPI
internal import Membership
internal import Messages
internal import Operations
internal import Sealing
internal import Vocabulary

/// The routes under `/v1/messages`, and the test of a channel.
struct MessageRoutes: Sendable {
    private static let message = Schema.named(
        "Message",
        [
            "id": .text, "channel": .text, "to?": .text, "source": .text, "job?": .text,
            "run?": .text, "created": .instant,
            "state": .words(Message.State.allCases.map(\.rawValue)), "title": .text,
            "document": .mapping, "alert?": .mapping, "possibly_sent_before?": .flag,
            "attempts": .list([
                "at": .instant, "node": .text, "outcome": .text, "answer?": .text,
                "provider_id?": .text, "request?": .text,
            ]), "receipt": .mapping.orNull,
            "items?": .list(.mapping).saying("Of a request that sends: one for each recipient."),
        ]
    )
    private static let terms: [String: Schema] = [
        "channel": .text.saying("A channel's name.", as: "ops"), "to": .text.or(.list(.text)),
        "title": .text, "text": .text.saying("Plain text.", as: "The shop is open."),
        "template": .text.or(.mapping), "private": .flag.saying("The log leaves its text out."),
        "wait": .text.saying("How long to wait for the outcome; at most 1m.", as: "1s"),
        "state": .words(Message.State.allCases.map(\.rawValue)),
    ]

    let master: MasterParts
    private var log: MessageLog { master.operations.messages }

    var routes: [Route] {
        [
            Route(
                "GET",
                "/v1/messages",
                .role(.reader),
                .does("Lists messages, the newest first", .page(Self.message), terms: Self.terms),
                takes: ["limit", "cursor", "q", "channel", "job", "state"],
                list
            ),
            Route(
                "POST",
                "/v1/messages",
                .to(.sendMessage),
                .does(
                    "Sends a message; 202 while it is on its way",
                    Self.message,
                    statuses: [200, 202],
                    terms: Self.terms
                ),
                takes: ["wait"],
                body: BodyRule(MessageRequest.table.names),
                send
            ),
            Route(
                "GET",
                "/v1/messages/{id}",
                .role(.reader),
                .does("Shows a message with every try", Self.message),
                show
            ),
            Route(
                "POST",
                "/v1/messages/{id}/receipts/{token}",
                .open,
                .does("Takes a provider's word on a delivery", .mapping),
                body: .bytes,
                receive
            ),
            Route(
                "POST",
                "/v1/channels/{name}:test",
                .to(.sendMessage),
                .does(
                    "Tries a channel once, and shows request and answer",
                    Self.message,
                    statuses: [200, 202],
                    terms: Self.terms
                ),
                body: ["to"],
                test
            ),
        ]
    }

    private func list(_ call: Call) async throws(Problem) -> HTTPResponse {
        let (request, words) = (call.request, call.request.parameter("q")?.lowercased() ?? "")
        let page = try await log.page(
            of: call.tenant,
            after: call.cursor,
            limit: call.pageLimit(default: 50)
        ) { entry in
            ["channel", "job", "state"].allSatisfy {
                [nil, entry.text($0)].contains(request.parameter($0))
            } && (words.isEmpty || entry.allTexts.contains { $0.lowercased().contains(words) })
        }
        return .page(page)
    }

    private func show(_ call: Call) async throws(Problem) -> HTTPResponse {
        guard let entry = try await log.entry(call.capture("id"), in: call.tenant) else {
            throw Problem(
                .notFound,
                "There is no message \(call.capture("id").cut(to: 40).plain).",
                hint: "rota message list"
            )
        }
        return .json(entry)
    }

    private func send(_ call: Call) async throws(Problem) -> HTTPResponse {
        let text = call.request.parameter("wait") ?? "0"
        guard
            let wait = Toggle.says(text).map({ Duration.seconds($0 ? 30 : 0) })
                ?? DurationText.parse(text), wait <= .seconds(60)
        else {
            throw Problem(
                .badRequest,
                "wait is \(text.cut(to: 40).plain); write a duration of at most 1m."
            )
        }
        return try await answer(
            master.operations.send(
                call.document(),
                key: call.request.header("idempotency-key"),
                as: master.caller(call)
            ),
            within: wait,
            call
        )
    }

    private func test(_ call: Call) async throws(Problem) -> HTTPResponse {
        let name = try await master.editor.record(
            ObjectKey(tenant: call.tenant, kind: .channel, name: call.capture("name"))
        ).key.name
        let request = try call.document().with([
            "channel": .string(name), "title": "A test from Rota",
            "text": .string("This is a test of the channel \(name)."),
        ])
        return try await answer(
            master.operations.send(
                request,
                key: call.request.header("idempotency-key"),
                isTest: true,
                as: master.caller(call)
            ),
            within: .seconds(3),
            call
        )
    }

    /// The first message that is not sent stands for all.
    private func answer(
        _ ids: [String],
        within wait: Duration,
        _ call: Call
    ) async throws(Problem) -> HTTPResponse {
        try await log.wait(for: ids, limit: wait)
        var items: [Value] = []
        for id in ids { items.append(try await log.entry(id, in: call.tenant) ?? .null) }
        let isOver =
            wait > .zero
            && items.allSatisfy { Message.State(rawValue: $0.text("state"))?.isFinal == true }
        return .json(
            (items.first { $0["state"] != "sent" } ?? items[0]).with(["items": .array(items)]),
            status: isOver ? 200 : 202
        )
    }

    /// Twilio sends a form; others send `{"status": "delivered"}`.
    private func receive(_ call: Call) async throws(Problem) -> HTTPResponse {
        guard master.keys.keys.ring.vault.isToken(call.capture("token"), for: call.capture("id"))
        else { throw Problem(.notFound, "No message has this address for its receipt.") }
        let form = String(decoding: call.request.body.prefix(8_192), as: UTF8.self).split(
            separator: "&"
        ).map { $0.split(separator: "=").map(String.init) }
        guard
            let status = (try? JSON.parse(call.request.body))?["status"]?.string
                ?? form.first(where: { ["MessageStatus", "CallStatus"].contains($0.first) })?.last
        else { throw .field("status", "this is missing; write delivered or failed") }
        try await log.note(receipt: status, of: call.capture("id"), at: master.clock.now)
        return .json([:])
    }
}
