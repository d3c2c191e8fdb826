internal import API
internal import Documents
internal import HTTPService
internal import MemberAPI
internal import Messages
internal import Operations
internal import Sealing
internal import Vocabulary

/// The routes under `/v1/messages`, and the test of a channel.
struct MessageRoutes: RouteGroup {
    /// How much of a receipt that is sent as a form is read.
    private static let formBytes = 8_192

    let master: MasterContext
    private var log: MessageLog { operations.messageLog }

    var routes: [Route] {
        Route(Endpoints.messages, .role(.reader), list)
        Route(Endpoints.sendMessage, .to(.sendMessage)) { request in
            let ids = try await operations.messages.send(
                request.body,
                key: request.call.idempotencyKey,
                as: caller(request)
            )
            return try await response(ids, within: request.query.wait, request.call)
        }
        Route(Endpoints.message, .role(.reader)) { request in
            guard !request.call.filter.isLimited,
                let entry = try await log.entry(request.path, in: request.tenant)
            else {
                throw Problem.noSuch("message", request.path.truncated(to: 40).sanitized)
            }
            return entry
        }
        Route(Endpoints.resendMessage, .to(.sendMessage)) { request in
            let id = try await operations.messages.resend(
                request.path,
                key: request.call.idempotencyKey,
                as: caller(request)
            )
            return try await response([id], within: request.query.wait, request.call)
        }
        Route(Endpoints.receipt, .open, recordReceipt)
        Route(Endpoints.testChannel, .to(.sendMessage)) { request in
            let name = try await master.editor.record(request.key(.channel)).key.name
            let ids = try await operations.messages.send(
                MessageRequest(
                    channel: name,
                    to: request.body.recipients,
                    title: "A test from Rota",
                    text: "This is a test of the channel \(name)."
                ),
                key: request.call.idempotencyKey,
                isTest: true,
                as: caller(request)
            )
            return try await response(ids, within: .seconds(3), request.call)
        }
    }

    private func list(
        _ request: APIRequest<Nothing, MessagesQuery, Nothing>
    ) async throws -> MessageListing {
        // A token limited to one app sees no messages, which hold the tenant's recipient addresses.
        guard !request.call.filter.isLimited else { return Listing(all: []) }
        let query = request.query
        let id = query.run?.normalized
        var start: Instant?
        if let id,
            let run = try await master.editor.tenancy.run(id, of: request.tenant)
        {
            // Search from an hour before the run, to allow for earlier attempts and clock errors.
            start = min(run.key.scheduledTime, run.claimedAt) - .seconds(3_600)
        }
        return Listing(
            try await log.page(
                of: request.tenant,
                after: query.page.cursor,
                limit: query.page.limit ?? 50,
                since: start,
                among: id.map { id in { $0.run == id.text } },
                where: query.matches
            )
        )
    }

    /// Waits up to `wait` for the messages to reach a final state, and returns their states.
    private func response(
        _ ids: [String],
        within wait: Duration,
        _ call: Call
    ) async throws -> Reply<SendingView> {
        try await log.wait(for: ids, limit: wait)
        var messages: [MessageView] = []
        for id in ids {
            if let message = try await log.entry(id, in: call.tenant) { messages.append(message) }
        }
        let isOver = wait > .zero && messages.count == ids.count && messages.allSatisfy(\.isFinal)
        return .json(SendingView(messages), status: isOver ? 200 : 202)
    }

    /// Records a delivery receipt, sent as a form by Twilio or as `{"status": "delivered"}`.
    private func recordReceipt(
        _ request: APIRequest<ReceiptPath, Nothing, Nothing>
    ) async throws -> EmptyView {
        let id = request.path.message
        guard master.vault.isToken(request.path.token, for: id) else {
            throw Problems.routes.noSuchReceipt()
        }
        let body = request.call.request.body
        let text = String(decoding: body.prefix(Self.formBytes), as: UTF8.self)
        let form = text.split(separator: "&").map { $0.split(separator: "=").map(String.init) }
        guard
            let status = ifValid({ try JSON.parse(body) })?["status"]?.string
                ?? form.first(where: { ["MessageStatus", "CallStatus"].contains($0.first) })?.last
        else {
            throw Problem.field("status", Reasons.validation.fieldMissing("delivered or failed"))
        }
        try await log.record(receipt: status, of: id, at: master.clock.now)
        return EmptyView()
    }
}
