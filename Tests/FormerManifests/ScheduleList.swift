// Several schedules of one job, each with its own parameters.

internal import CronEval
internal import Vocabulary

/// `schedule: [{cron: …, parameters: {…}}, …]`; an entry may be its text alone.
struct ScheduleList {
    private static let counts = 1...16

    /// As ``Schedule`` reads them all.
    let text: String

    /// `nil`: the field is no list.
    init?(_ fields: MappingReader) {
        guard let items = fields["schedule"]?.array else { return nil }
        let texts = items.compactMap { ($0["cron"] ?? $0).string }
        if texts.count != items.count || !Self.counts.contains(items.count) {
            fields.fault(
                "schedule",
                "write a text, or 1 to 16 entries such as {cron: \"0 9 * * *\"}"
            )
        } else if texts.contains(where: { $0.contains("TZ=") || $0.contains("|") }) {
            fields.fault("schedule", "an entry is one schedule; write the zone of all as time_zone")
        }
        text = texts.joined(separator: Schedule.separator)
    }

    /// What each entry sets; `declared` is `nil` for a stored spec, which was checked before.
    static func parameters(
        _ fields: MappingReader,
        of schedule: String?,
        declared: [String: JobParameter]?
    ) -> [[String: String]] {
        guard let items = fields["schedule"]?.array else {
            let texts = schedule.map(Schedule.alternatives) ?? []
            return texts.count > 1 ? texts.map { _ in [:] } : []
        }
        return items.enumerated().map { index, item in
            guard item.object != nil,
                let entry = MappingReader(
                    item,
                    at: "\(fields.place("schedule"))/\(index)",
                    known: ["cron", "parameters"],
                    faults: fields.faults
                )
            else { return [:] }
            return ParameterForm.values(entry, declared: declared)
        }
    }

    static func value(of spec: JobSpec) -> Value? {
        guard let text = spec.schedule else { return nil }
        guard !spec.flow.scheduleParameters.isEmpty else { return .string(text) }
        return .array(
            zip(Schedule.alternatives(in: text), spec.flow.scheduleParameters).map { cron, values in
                .object(
                    ["cron": .string(cron), "parameters": SpecWriter.map(values)].compactMapValues(
                        \.self
                    )
                )
            }
        )
    }
}
