internal import HTTPClient
internal import Messages
internal import Platform
internal import Spreadsheet
internal import Vocabulary

/// Sends one message through its channel, such as a chat or a mail server, for a node, which may
/// not read secrets or start programs itself.
///
/// The host's rules on secrets, programs and addresses apply, as for a task of the same tenant.
struct Sender: Sendable {
    static let timeout = Duration.seconds(20)
    /// How long reading a file or looking up a user may take.
    static let fileTimeout = Duration.seconds(5)

    let host: TaskHost
    /// The sendmail launcher; `nil` if this process may not start programs.
    let mailer: Mailer?
    /// The client name sent to mail servers; `nil` for the host's full name.
    var hostName: String?

    /// Makes one attempt, which takes at most 20 s and sends nothing after the delivery's deadline.
    @concurrent
    func send(_ delivery: MessageDelivery) async -> Attempt {
        var delivery = delivery
        let message = delivery.message
        if let why = delivery.channel.validationError(ofRecipient: message.address.recipient) {
            return Attempt(.refused, why)
        }
        let identity: HTTPIdentity
        var sheet: [UInt8]?
        do {
            (delivery.channel, identity) = try await readFiles(for: delivery)
            if message.document.attachment.hasSuffix(".xlsx") {
                sheet = try Spreadsheet.bytes(of: message.document.table)
            }
        } catch {
            let isHostError =
                error is SecretResolver.Failure || error is SpawnError || error is SystemError
                || error is BlockingCalls.Timeout
            return isHostError ? .hostFailure(.later, "\(error)") : Attempt(.refused, "\(error)")
        }
        let channel = delivery.channel
        let now = SystemClock.wall
        let request = channel.request(message, at: now, sheet: sheet)
        if let lapse = delivery.expiredAttempt(at: SystemClock.monotonic) { return lapse }
        var attempt =
            channel.type == .sendmail
            ? await mailer?.send(request.body, of: message)
                ?? Attempt(.later, "only a node can send mail through sendmail")
            : await Exchange(sender: self, delivery: delivery, identity: identity).send(request)
        if message.isTest { attempt.request = channel.masked.request(message, at: now).text }
        return attempt
    }

    /// Returns the channel with its secrets and authorities, whose files may be on a hanging mount.
    private func readFiles(for delivery: MessageDelivery) async throws -> (Channel, HTTPIdentity) {
        @Sendable func read() throws -> (Channel, HTTPIdentity) {
            let channel = try revealedChannel(of: delivery)
            var identity = HTTPIdentity()
            identity.authorityText = try channel.spec.authorities.map {
                try TenantHost.certificates(in: $0, called: "the channel's authorities")
            }
            return (channel, identity)
        }
        let (spec, message) = (delivery.channel.spec, delivery.message)
        guard
            spec.authorities != nil
                || spec.secretReferences.values.contains(where: { $0.storedName == nil })
        else { return try read() }
        let subject = "the files of the channel \(message.address.channel) in \(message.tenant)"
        return try await BlockingCalls.read(subject, within: Self.fileTimeout, read)
    }

    /// The channel with the values of the secrets that it names.
    private func revealedChannel(of delivery: MessageDelivery) throws -> Channel {
        var channel = delivery.channel
        // Skip a stored name that has no secret: it is a decrypted value that only resembles one.
        let references = channel.spec.secretReferences.filter { _, reference in
            reference.storedName.map(delivery.secrets.values.keys.contains) ?? true
        }
        guard !references.isEmpty else { return channel }
        // Skip the host rule unless files are needed: the message may be an alert about that rule.
        let needsFiles = references.values.contains { $0.storedName == nil }
        let resolver =
            needsFiles
            ? try host.serving(delivery.message.tenant).secrets : SecretResolver(folders: [])
        channel.reveal(
            try resolver.values(of: references, opened: delivery.secrets) { "the channel's \($0)" }
        )
        return channel
    }
}
