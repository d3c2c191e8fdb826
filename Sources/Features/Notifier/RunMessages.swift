internal import Gossip
internal import LockLease
internal import Messages
internal import Operations
internal import Platform
package import Vocabulary

/// Queues the messages of this node's runs in the store, for the notifier to send.
package struct RunMessages: Sendable {
    /// The pause before a mail with a run's output is offered to the store again.
    private static let mailRetryPause = Duration.seconds(5)

    private let host: any NotifierHost
    private var log: MessageLog { MessageLog(host.store) }

    package init(_ host: any NotifierHost) { self.host = host }

    /// Posts a task's messages, waits for them, and returns a summary of the outcome.
    ///
    /// All attempts for one scheduled time post the same messages, so no recipient gets a
    /// duplicate. Cancellation withdraws the messages that are still waiting.
    package func send(
        _ task: MessageTask,
        of job: ObjectKey,
        _ key: RunKey,
        values: [String: String],
        table: [[String]],
        isSentOnce: Bool
    ) async -> (isSent: Bool, words: String) {
        var ids: [String] = []
        while !Task.isCancelled {
            do {
                let rules = try await host.replica.messageRules(of: job.tenant)
                let mailing = try Mailing(task, in: job.tenant, rules: rules)
                let messages = try mailing.messages(
                    from: "job/" + job.name,
                    on: "\(key.scheduledTime) \(key.shard)",
                    values: values,
                    table: table,
                    at: SystemClock.wall
                ).map { modified($0) { $0.isSentOnce = isSentOnce } }
                ids = messages.map(\.id)
                try await log.post(messages, keep: mailing.channel.keep)
                await host.wakeNotifier()
                try await log.wait(for: ids)
                let ended = try await log.messages(ids)
                // The previous run may have withdrawn them after this one found them waiting.
                let needsResend = ended.contains {
                    $0.state == .withdrawn && $0.needsResend(in: values["run"] ?? "")
                }
                let isOver = ended.count == ids.count && !needsResend  // Otherwise, post again.
                if isOver, !Task.isCancelled { return Self.summary(ended) }
            } catch let validationError as ValidationError {
                return (false, "nothing was sent: " + validationError.detail)
            } catch  where error.problem.kind == .quota {
                return (false, "nothing was sent: " + error.problem.detail)
            } catch { await Task.pause(for: .seconds(1)) }
        }
        let withdrawal = Task { [ids] in try await log.withdraw(ids, of: job.tenant) }
        if case .failure(let error) = await withdrawal.result {
            host.log.error("message.not-withdrawn", ["job": job.name, "error": "\(error)"])
        }
        await host.wakeNotifier()
        return (false, "withdrawn")
    }

    private static func summary(_ messages: [Message]) -> (Bool, String) {
        let unsent = messages.filter { $0.state != .sent }
        let text = "\(messages.count - unsent.count) of \(messages.count) messages sent"
        guard let first = unsent.first else { return (true, text) }
        return (false, "\(text); \(first.id) is \(first.state.rawValue): \(first.response)")
    }

    /// Mails the output of the run `id`, if any, as cron would.
    package func mailOutput(of id: RunID, _ job: JobSpec, hasFailed: Bool) async {
        var output: String?
        var sent: Set<String> = []
        // Only an outage of the store fails here, and the runner keeps the run until it is over.
        while !Task.isCancelled {
            do {
                guard let run = try await host.store.anyRun(id) else { return }
                if output == nil { output = await host.output(of: run, limit: 128 << 10) }
                guard let output, !output.isEmpty else { return }
                var commandOrJobName = run.name.name
                if case .shell(let task) = job.task, task.script == nil {
                    commandOrJobName = task.arguments.last ?? run.name.name
                }
                var document = MessageDocument(
                    title:
                        """
                        Cron <\(job.task.process?.user ?? "rota")@\(run.node)> \
                        \(commandOrJobName.truncated(to: 150))\
                        \(hasFailed ? " (failed)" : "")
                        """
                )
                document.code = output
                for recipient in job.mailTo where !sent.contains(recipient) {
                    try await mail(document, of: run, to: recipient)
                    sent.insert(recipient)
                }
                return
            } catch {
                host.log.warning("message.delayed", ["run": id.text, "why": "\(error)"])
                await Task.pause(for: Self.mailRetryPause)
            }
        }
    }

    /// Posts `document` to the tenant's mail channel, or else sends it with this host's sendmail.
    private func mail(
        _ document: MessageDocument,
        of run: RunRecord,
        to recipient: String
    ) async throws {
        // A name without a domain can only be resolved on this host.
        let rules = try await host.replica.messageRules(of: run.name.tenant)
        let channel = recipient.contains("@") ? rules.mailChannel : nil
        var message = Message(
            key: [run.id.text],
            tenant: run.name.tenant,
            to: MessageAddress(channel: channel?.key.name ?? "(sendmail)", recipient: recipient),
            document,
            at: SystemClock.wall
        )
        message.source = "job/" + run.name.name
        message.job = run.name.name
        message.run = run.id.text
        // The run's log has the text already.
        (message.isPrivate, message.isRunOutput) = (true, true)
        let attempt: Attempt
        do {
            if let channel {
                try await log.post([message], keep: channel.value.keep)
                return await host.wakeNotifier()
            }
            try await log.admit([message])
            while try await host.replica.hold() != nil {
                guard await Task.pause(for: .seconds(1)) else {
                    return await record(Attempt(.refused, "the cluster is on hold"), of: message)
                }
            }
            // The host's mailer has a queue of its own.
            attempt = await host.deliver(MessageDelivery(message, by: .sendmail))
        } catch {
            guard ![.unavailable, .storageFull].contains(error.problem.kind) else { throw error }
            host.log.error("message.not-sent", ["run": run.id.text, "why": error.problem.detail])
            attempt = Attempt(.refused, error.problem.detail)
        }
        await record(attempt, of: message)
    }

    /// Stores the only attempt at `mail`, and has the notifier list or end the job's problem.
    private func record(_ attempt: Attempt, of mail: Message) async {
        var mail = mail
        mail.state = attempt.outcome == .sent ? .sent : .refused
        mail.response = attempt.response
        mail.tries = 1
        mail.document = MessageDocument()
        var writes = MessageKeys.writes(adding: mail, keep: .seconds(4 * 86_400))
        writes.append(MessageKeys.write(attempt, of: mail, by: host.name, at: SystemClock.wall))
        // A notifier of an older release does not take reports of mails that nodes have sent.
        if host.members.lacking(.problemReports).isEmpty {
            writes.append(MessageKeys.write(posting: mail))
        }
        while !Task.isCancelled {
            do throws(StoreError) {
                try await host.store.post(writes)
                return await host.wakeNotifier()
            } catch {
                host.log.warning("message.not-recorded", ["run": mail.run, "error": "\(error)"])
                await Task.pause(for: Self.mailRetryPause)
            }
        }
    }
}
