// What is said of a policy.

package import CronEval
internal import Messages
package import Vocabulary

/// The spec of a policy.
package enum PolicyDocument {
    private static let fieldNames = [
        "description", "when", "channel", "to", "template", "output", "jobs", "owner", "labels",
        "after", "longer_than", "late_by", "quiet", "time_zone", "group", "repeat", "escalate",
    ]
    private static let waits = Duration.seconds(1) ... .seconds(30 * 86_400)

    /// Checks what somebody wrote, and answers it as it is stored.
    package static func spec(
        _ value: Value,
        zones: ZoneCatalog,
        at pointer: String
    ) throws(Problem) -> Value {
        try MappingReader.read(value, at: pointer, known: fieldNames) { fields in
            fields.demand(["when", "channel"])
            for word in fields.oneOrMore("when") where Incident.Kind(rawValue: word) == nil {
                fields.wrong(
                    "when",
                    .string(word),
                    write: "some of "
                        + Incident.Kind.allCases.map(\.rawValue).joined(separator: ", ")
                )
            }
            for name in ["description", "owner", "channel"] { _ = fields.text(name, limit: 1_000) }
            for name in ["to", "jobs", "labels"] { _ = fields.oneOrMore(name) }
            for name in ["longer_than", "late_by", "repeat"] {
                _ = fields.duration(name, in: waits)
            }
            _ = (
                fields.integer("after", in: 1...1_000), fields.bool("output"),
                fields.duration("group", in: .zero ... .seconds(3_600))
            )
            if let quiet = fields["quiet"], Policy.minutes(quiet.string ?? "") == nil {
                fields.wrong("quiet", quiet, write: "hours such as 22:00-07:00")
            }
            if let zone = fields["time_zone"], zones.rules(named: zone.string ?? "") == nil {
                fields.wrong("time_zone", zone, write: "a zone such as Europe/Berlin")
            }
            TemplateDocument.checkUse(fields)
            checkLevels(fields)
        }
        return value.withoutNulls
    }

    private static func checkLevels(_ fields: MappingReader) {
        guard let value = fields["escalate"] else { return }
        guard let levels = value.array, levels.count <= 8 else {
            return fields.wrong(
                "escalate",
                value,
                write: "a list of at most 8 of {after, channel, to}"
            )
        }
        for (index, level) in levels.enumerated() {
            let inner = MappingReader(
                level,
                at: "\(fields.place("escalate"))/\(index)",
                known: ["after", "channel", "to"],
                faults: fields.faults
            )
            _ = (
                inner?.duration("after", in: waits), inner?.text("channel", limit: 127),
                inner?.oneOrMore("to")
            )
        }
    }
}
