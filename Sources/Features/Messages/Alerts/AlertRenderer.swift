internal import Vocabulary

/// Renders alerts in English or Chinese, in the default wording unless a template overrides it.
package struct AlertRenderer {
    /// The size limit in bytes for an alert's text, which is copied for each recipient.
    package static let byteLimit = 64 << 10

    /// The most alerts a merged message can hold while keeping each one's headline, id and links.
    private static let detailLimit = 5

    private let isChinese: Bool
    private let origin: AlertOrigin

    package init(language: MessageLanguage?, origin: AlertOrigin = AlertOrigin()) {
        isChinese = language == .chinese
        self.origin = origin
    }

    private func localized(_ english: String, _ chinese: String) -> String {
        isChinese ? chinese : english
    }

    /// The status word that starts the title of `alert`, such as FAILED or RECOVERED.
    private func state(of alert: Message.Alert) -> String {
        guard alert.isRecovery else { return state(alert.kind, isUnstable: alert.isUnstable) }
        return state(alert.ending ?? .recovered, remaining: alert.remaining)
    }

    private func state(_ ending: Incident.Ending, remaining: Incident.Kind?) -> String {
        ending == .recovered && remaining == nil
            ? localized("RECOVERED", "已恢复") : localized("CLOSED", "已关闭")
    }

    /// The title suffix that says which incident closed.
    ///
    /// A job or member may have several incidents, and an SMS shows only the title.
    private func closedSuffix(_ kind: Incident.Kind, remaining: Incident.Kind?) -> String {
        guard [.job, .member].contains(kind.subject) else { return "" }
        let still = remaining.map { localized(", still \(state($0))", "；仍然：\(state($0))") } ?? ""
        return localized(" (was \(state(kind))\(still))", "（此前：\(state(kind))\(still)）")
    }

    private func state(_ kind: Incident.Kind, isUnstable: Bool = false) -> String {
        if isUnstable { return localized("UNSTABLE", "不稳定") }
        return switch kind {
        case .failed: localized("FAILED", "失败")
        case .lost: localized("LOST", "丢失")
        case .timers: localized("TIMERS", "定时器异常")
        case .overdue: localized("OVERDUE", "逾期")
        case .refused, .declarationRefused: localized("REFUSED", "被拒绝")
        case .leftovers: localized("PROCESSES ENDED", "遗留进程被结束")
        case .unsentMail: localized("MAIL NOT SENT", "邮件未发出")
        case .hold: localized("ON HOLD", "已挂起")
        case .decidedAhead: localized("CLOCK WAS AHEAD", "时钟曾超前")
        case .late: localized("LATE", "延迟")
        case .notStarted: localized("NOT STARTED", "未启动")
        case .tooLong: localized("TOO LONG", "运行过久")
        case .noNode: localized("NO NODE", "无可用节点")
        case .nodeDown: localized("NODE DOWN", "节点故障")
        case .runnerSilent: localized("RUNNER SILENT", "运行进程无响应")
        case .sessionLost: localized("SESSION LOST", "会话丢失")
        case .clockOff: localized("CLOCK SKEW", "时钟偏差")
        case .listDiverged: localized("JOB LIST DIVERGED", "列表不一致")
        case .storeTrouble: localized("STORE FAILURE", "存储故障")
        case .unreadable: localized("UNREADABLE", "无法读取")
        case .approval: localized("APPROVAL", "待审批")
        case .noWorker: localized("NO WORKER", "无 Worker")
        case .diskFull: localized("DISK FULL", "磁盘已满")
        case .endsLate: localized("RESULTS DELAYED", "结束未记录")
        case .checkFailed: localized("CHECK FAILED", "检查未通过")
        case .channelTrouble: localized("CHANNEL FAILURE", "渠道故障")
        case .succeeded: localized("SUCCEEDED", "成功")
        case .killed: localized("KILLED", "已终止")
        case .memberTrouble, .notifierTrouble, .valueMissing, .restore: localized("PROBLEM", "故障")
        }
    }

    /// The template variables for `incident`.
    package func values(of incident: Incident) -> [String: String] {
        let topic = incident.topic
        return incident.facts.merging([
            "state": state(topic.kind, isUnstable: incident.isUnstable),
            "kind": topic.kind.rawValue,
            "subject": topic.subject, "job": topic.kind.isOfJob ? topic.subject : "",
            "tenant": topic.tenant, "cluster": origin.cluster ?? "",
            "since": Instant(unixSeconds: incident.since.unixSeconds).description,
            "count": "\(incident.count)", "incident": incident.id,
        ]) { $1 }
    }

    /// Renders the alert for `incident`.
    ///
    /// Rendering never fails: missing variables are empty, and the default wording replaces a
    /// template whose output exceeds ``byteLimit``.
    package func document(
        of incident: Incident,
        by template: MessageTemplate?,
        isNotice: Bool = false
    ) -> MessageDocument {
        let facts = values(of: incident)
        func filled(_ template: MessageTemplate) -> MessageDocument? {
            ifValid {
                try template.document(facts.completed(template.names), limit: Self.byteLimit)
            }
        }
        var document =
            template.flatMap(filled) ?? filled(standardTemplate(for: incident, isNotice: isNotice))
            ?? MessageDocument(title: incident.topic.subject)
        addOrigin(of: incident, to: &document, isOpen: !isNotice && incident.closed == nil)
        return document
    }

    private func standardTemplate(for incident: Incident, isNotice: Bool) -> MessageTemplate {
        // These two alerts bypass the store, so an acknowledgement could not be recorded.
        let canBeAcknowledged =
            !isNotice && incident.topic.kind != .storeTrouble
            && incident.topic.subject != Incident.nodesSubject
        let settleTime = incident.settleTime.map(DurationText.format)
        let inhibitionNote = localized(
            "Affected jobs get no separate alerts; `rota status` lists them.",
            "受此影响的任务不会单独告警，可用 `rota status` 查看。"
        )
        let flappingNote = settleTime.map {
            localized(
                """
                This problem keeps recurring. You will be notified again once it has not occurred \
                for \($0).
                """,
                "反复出现；连续正常 \($0) 后再通知。"
            )
        }
        let showsInhibitionNote = canBeAcknowledged && incident.topic.kind.inhibitsJobAlerts
        return MessageTemplate(
            TemplateParts(
                title: "{{state}} {{subject}}: {{reason}}",
                text: flappingNote ?? (showsInhibitionNote ? inhibitionNote : nil),
                fields: [
                    localized("Node", "节点"): "{{node}}", localized("Owner", "负责人"): "{{owner}}",
                    localized("Run", "运行"): "{{run}}", localized("Since", "开始于"): "{{since}}",
                    ackLabel: canBeAcknowledged
                        ? Self.acknowledgement(of: "{{incident}}", in: incident.topic.tenant) : "",
                ]
            )
        )
    }

    private static func acknowledgement(of id: String, in tenant: String) -> String {
        "rota incident ack \(id)"
            + (tenant == ObjectKey.defaultTenant ? "" : " --tenant \(tenant)")
    }

    private var ackLabel: String { localized("To acknowledge", "确认") }
    private var console: String { localized("Console", "控制台") }
    private var originLabels: [String] { [localized("Cluster", "集群"), localized("Tenant", "租户")] }

    /// Adds the cluster, tenant and console link of `incident` to `document`.
    private func addOrigin(of incident: Incident, to document: inout MessageDocument, isOpen: Bool)
    {
        for (name, value) in zip(originLabels, [origin.cluster ?? "", incident.topic.tenant])
        where !value.isEmpty && !document.fields.contains(where: { $0.name == name }) {
            document.fields.append(.init(name, value))
        }
        if let link = isOpen ? origin.link(toOpen: incident) : origin.link(to: incident) {
            document.links.append(.init(console, link))
        }
    }

    /// Renders the closing message for `incident`; `remaining` is another open problem of its job.
    func closingDocument(of incident: Incident, remaining: Incident.Kind? = nil) -> MessageDocument
    {
        let topic = incident.topic
        let end = incident.healthySince ?? incident.closed ?? incident.since
        let lasted = DurationText.format(
            .seconds(max(1, end.unixSeconds - incident.since.unixSeconds))
        )
        let ending = incident[.deleted] == nil ? incident.ending : .deleted
        let text =
            switch ending {
            case .recovered where !topic.kind.isOfJob:
                localized(
                    "It recovered \(lasted) after the problem was detected.",
                    "发现后 \(lasted) 恢复。"
                )
            case .recovered where remaining != nil:
                localized("This incident ended after \(lasted).", "历时 \(lasted)。")
            case .recovered: localized("It recovered after \(lasted).", "历时 \(lasted)。")
            case .ended where [.refused, .declarationRefused].contains(topic.kind):
                localized(
                    "The incident was acknowledged, or a later request replaced the refused one.",
                    "已被确认，或已被之后的请求取代。"
                )
            case .ended where topic.kind == .leftovers:
                localized("The job now says what to do with such processes.", "任务现已指明如何处理此类进程。")
            case .ended where topic.kind == .unsentMail:
                localized("The job no longer mails that recipient.", "任务已不再向该收件人发送邮件。")
            case .ended where topic.kind == .timers:
                localized("The timers were cancelled, and none has succeeded.", "定时器已取消，且没有一个成功。")
            case .ended where incident[.markedBy] != nil:
                localized(
                    "\(incident[.markedBy] ?? "") has marked the run as \(incident[.end] ?? "").",
                    "\(incident[.markedBy] ?? "") 已将该运行标记为 \(incident[.end] ?? "")。"
                )
            case .ended where topic.kind == .restore: localized("It was acknowledged.", "已被确认。")
            case .ended where topic.subject == Incident.eventsSubject:
                localized(
                    "The incident was acknowledged. Missed alerts are not sent.",
                    "已被确认。漏发的告警不会补发。"
                )
            case .ended where topic.kind == .checkFailed:
                localized("The member can no longer be checked.", "已无法再检查该成员。")
            case .ended:
                incident[.end].map { localized("The run has ended as \($0).", "运行已结束：\($0)。") }
                    ?? localized("No run is waiting to start any more.", "已没有等待启动的运行。")
            case .paused: localized("The job was paused.", "任务已暂停。")
            case .deleted: deletion(of: topic.kind.subject)
            }
        let title =
            "\(state(ending, remaining: remaining)) \(topic.subject)"
            + closedSuffix(topic.kind, remaining: remaining)
        var document = MessageDocument(title: title, text: text)
        addOrigin(of: incident, to: &document, isOpen: false)
        return document
    }

    private func deletion(of subject: Incident.Kind.Subject) -> String {
        switch subject {
        case .job: localized("The job was deleted.", "任务已删除。")
        case .app: localized("No job needs the app any more.", "已没有任务需要此应用。")
        case .channel: localized("The channel was deleted.", "渠道已删除。")
        case .member, .cluster: localized("It is no longer part of the cluster.", "它已不在集群中。")
        }
    }

    /// Merges `messages` into one, in order, with a warning in its title if it may be a duplicate.
    func merging(_ messages: [Message]) -> Message {
        var merged = messages[0]
        if messages.count > 1 {
            merged.document = digest(of: messages)
            merged.showsOutput = false
            merged.mayBeSent = messages.contains(where: \.mayBeSent)
        }
        if merged.mayBeSent {
            merged.document.title =
                merged.document.title.truncated(to: 220)
                + localized(" (possibly sent before)", "（可能已发送过）")
        }
        return merged
    }

    /// One document that counts and lists the alerts of several `messages`.
    private func digest(of messages: [Message]) -> MessageDocument {
        let alerts = messages.compactMap(\.alert)
        var lines: [(state: String, subjects: [String])] = []
        for alert in alerts {
            var label = state(of: alert)
            if alert.isRecovery { label += closedSuffix(alert.kind, remaining: alert.remaining) }
            if lines.last?.state != label { lines.append((label, [])) }
            lines[lines.count - 1].subjects.append(alert.subject)
        }
        let title = Dictionary(grouping: alerts, by: state(of:)).sorted { $0.key < $1.key }
            .map { "\($1.count) \($0)" }.joined(separator: ", ")
        let isShort = messages.count <= Self.detailLimit
        let listsHeadlines =
            isShort
            && messages.allSatisfy { $0.document.headline.contains($0.alert?.subject ?? "") }
        let text =
            listsHeadlines
            ? messages.map(\.document.headline)
            : lines.map { "\($0): \($1.joined(separator: ", "))" }
        var digest = MessageDocument(title: title, text: text.joined(separator: "\n"))
        digest.fields = messages[0].document.fields.filter { originLabels.contains($0.name) }
        if let overview = alerts.last?.overview, !overview.isEmpty {
            digest.links.append(.init(console, overview))
        }
        if isShort {
            addDetails(of: messages, to: &digest)
        } else if let last = messages.last(where: \.isFiringAlert) {
            // A digest of names has space only for a generic acknowledgement command.
            digest.fields.append(.init(ackLabel, Self.acknowledgement(of: "NAME", in: last.tenant)))
        }
        digest.people = Array(Set(messages.flatMap(\.document.people)).sorted().prefix(10))
        return digest
    }

    /// Adds the acknowledgement command and links of each incident that `messages` do not close.
    private func addDetails(of messages: [Message], to digest: inout MessageDocument) {
        let over = Set(messages.compactMap(\.alert).filter(\.isRecovery).map(\.incident))
        for message in messages {
            guard let alert = message.alert, !over.contains(alert.incident) else { continue }
            let document = message.document
            digest.fields += document.fields.filter { $0.name == ackLabel }
                .map { .init("\($0.name) \(alert.subject)", $0.value) }
            digest.links += document.links.map { .init("\($0.name) \(alert.subject)", $0.value) }
        }
    }
}
