// What alerts say where no template says otherwise.

internal import Vocabulary

/// Alerts in English or Chinese.
package struct AlertWords {
    /// The most bytes of the texts of an alert, of which each recipient gets a copy.
    package static let byteLimit = 64 << 10

    private let isChinese: Bool

    package init(language: MessageLanguage?) { isChinese = language == .chinese }

    private func say(_ english: String, _ chinese: String) -> String {
        isChinese ? chinese : english
    }

    private func state(_ kind: Incident.Kind, isRecovery: Bool) -> String {
        if isRecovery { return say("RECOVERED", "已恢复") }
        return switch kind {
        case .failed: say("FAILED", "失败")
        case .lost: say("LOST", "丢失")
        case .late: say("LATE", "延迟")
        case .notStarted: say("NOT STARTED", "未启动")
        case .tooLong: say("TOO LONG", "运行过久")
        case .noNode: say("NO NODE", "无可用节点")
        case .nodeDown: say("NODE DOWN", "节点故障")
        case .clockOff: say("CLOCK OFF", "时钟偏差")
        case .listDiverged: say("LIST DIVERGED", "列表不一致")
        case .storeTrouble: say("STORE TROUBLE", "存储故障")
        }
    }

    /// What templates can print of `incident`.
    package func values(of incident: Incident) -> [String: String] {
        let topic = incident.topic
        return incident.facts.merging([
            "state": state(topic.kind, isRecovery: false), "kind": topic.kind.rawValue,
            "subject": topic.subject, "job": topic.kind.isOfJob ? topic.subject : "",
            "tenant": topic.tenant,
            "since": Instant(unixSeconds: incident.since.unixSeconds).description,
            "count": "\(incident.count)", "incident": incident.id,
        ]) { $1 }
    }

    /// The alert of `incident`.
    ///
    /// The alert must leave: what a template asks for in vain is empty, and a template that comes
    /// to more than ``byteLimit`` gives way to the standard words.
    package func document(of incident: Incident, by template: MessageTemplate?) -> MessageDocument {
        let facts = values(of: incident)
        func filled(_ template: MessageTemplate) -> MessageDocument? {
            try? template.document(facts.completed(template.names), limit: Self.byteLimit)
        }
        return template.flatMap(filled) ?? filled(standardTemplate(for: incident))
            ?? MessageDocument(title: incident.topic.subject)
    }

    private func standardTemplate(for incident: Incident) -> MessageTemplate {
        MessageTemplate(
            TemplateParts(
                title: "{{state}} {{subject}}: {{reason}}",
                fields: [
                    say("Node", "节点"): "{{node}}", say("Owner", "负责人"): "{{owner}}",
                    say("Run", "运行"): "{{run}}", say("Since", "开始于"): "{{since}}",
                    say("To acknowledge", "确认"): incident.topic.kind == .storeTrouble
                        ? "" : "rota incident ack {{incident}}",
                ]
            )
        )
    }

    func recovery(of incident: Incident) -> MessageDocument {
        let lasted = DurationText.format(
            .seconds(
                max(1, (incident.closed ?? incident.since).unixSeconds - incident.since.unixSeconds)
            )
        )
        let isDeleted = incident.facts["deleted"] != nil
        let word = isDeleted ? say("CLOSED", "已关闭") : state(incident.topic.kind, isRecovery: true)
        let title = "\(word) \(incident.topic.subject)"
        return MessageDocument(
            title: title,
            text: isDeleted
                ? say("The job was deleted.", "任务已删除。")
                : say("It has recovered after \(lasted).", "历时 \(lasted)。")
        )
    }

    /// One message that says what all of `messages` say, in their order.
    func merging(_ messages: [Message]) -> Message {
        var merged = messages[0]
        if messages.count > 1 {
            var lines: [(state: String, subjects: [String])] = []
            for alert in messages.compactMap(\.alert) {
                let word = state(alert.kind, isRecovery: alert.isRecovery)
                if lines.last?.state != word { lines.append((word, [])) }
                lines[lines.count - 1].subjects.append(alert.subject)
            }
            let counts = Dictionary(lines.map { ($0, $1.count) }, uniquingKeysWith: +).sorted {
                $0.key < $1.key
            }
            let text =
                messages.count <= 5
                    && messages.allSatisfy {
                        $0.document.headline.contains($0.alert?.subject ?? "")
                    }
                ? messages.map(\.document.headline)
                : lines.map { "\($0): \($1.joined(separator: ", "))" }
            merged.document = MessageDocument(
                title: counts.map { "\($1) \($0)" }.joined(separator: ", "),
                text: text.joined(separator: "\n")
            )
            merged.document.people = Array(
                Set(messages.flatMap(\.document.people)).sorted().prefix(10)
            )
            (merged.showsOutput, merged.mayBeSent) = (false, messages.contains(where: \.mayBeSent))
        }
        if merged.mayBeSent {
            merged.document.title =
                merged.document.title.cut(to: 220) + say(" (possibly sent before)", "（可能已发送过）")
        }
        return merged
    }
}
