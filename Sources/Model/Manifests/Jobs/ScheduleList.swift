// A job's `schedule` field: one schedule, or several, each with its own parameters.

internal import CronEval
internal import Fields
internal import Vocabulary

struct ScheduleList: Sendable {
    /// `{cron: …, parameters: {…}}`; an entry of the list may also be its text alone.
    struct Entry: Sendable {
        var text = ""
        var parameters: [String: String] = [:]
    }

    static let counts = 1...16

    /// All schedules, joined into the form that ``Schedule`` parses.
    let text: String
    /// The parameter values of each entry; empty if the field is a single string.
    var parameters: [[String: String]] = []

    /// Returns the shape of one string, or of a list of strings and `entry` mappings.
    static func shape(entry: Shape) -> Shape {
        let list = Shape.list(of: .oneOf([.text(bytes: .max), entry]), count: counts.upperBound)
        return .oneOf([.text(bytes: Limits.scheduleBytes), list])
    }

    /// Decodes the parameter values of each entry, once the job's parameters are known.
    static func readParameters(_ spec: inout JobSpec, _ members: MappingMembers<JobSpec>) {
        guard let items = members[JobSpec.scheduleField]?.array else {
            // A string sets no parameters; if it holds several schedules, each gets an empty set.
            let texts = spec.schedule.map(Schedule.alternatives) ?? []
            spec.flow.scheduleParameters = texts.count > 1 ? texts.map { _ in [:] } : []
            return
        }
        let isStored = members.location.context.isStored
        let values = Format.parameterValues(declared: isStored ? nil : spec.flow.parameters)
        let name = Entry.name(of: \.parameters)
        spec.flow.scheduleParameters = items.enumerated().flatMap { index, item in
            let location = members.location[JobSpec.scheduleField][index]
            var parameters: [String: String] = [:]
            if item.object != nil,
                let given = location.members(of: item, known: Entry.table.known)?[name],
                given != .null
            {
                parameters = values.read(given, location[name]) ?? [:]
            }
            // An entry in words may expand to several schedules, each of which gets its parameters.
            let cron = Entry.text(of: item).flatMap { text in
                ifValid { try ScheduleSentence.cron(of: text) }
            }
            return Schedule.alternatives(in: cron ?? "").map { _ in parameters }
        }
    }
}

extension ScheduleList.Entry: Document {
    static let blank = Self()

    fileprivate static func text(of item: Value) -> String? {
        (item[name(of: \.text)] ?? item).string
    }

    static let table = FieldTable<Self>([
        Field(
            "cron",
            \.text,
            .text(bytes: .max),
            help: "One schedule, without a zone.",
            example: "0 9 * * 1"
        )
        .required(),
        Field(
            "parameters",
            \.parameters,
            .parameterValues(declared: nil),
            help: "The values that this schedule gives the job's parameters.",
            example: ["region": "eu"]
        )
        .known(as: "params"),
    ])
}

extension Format<ScheduleList> {
    /// Decodes only the schedule strings; ``ScheduleList/readParameters(_:_:)`` decodes the rest.
    static var schedules: Self {
        let text = Format<String>.text(bytes: Limits.scheduleBytes)
        let entry = ScheduleList.Entry.format
        return Self(ScheduleList.shape(entry: entry.shape)) { value, location in
            let whole = value.array.map { joined($0, at: location) } ?? text.read(value, location)
            guard let whole else { return nil }
            do throws(ScheduleSentence.ParseError) {
                return ScheduleList(
                    text: location.context.isStored ? whole : try ScheduleSentence.cron(of: whole)
                )
            } catch {
                location.report(error.reason)
                return nil
            }
        } write: { list in
            guard !list.parameters.isEmpty else { return .string(list.text) }
            let entries = zip(Schedule.alternatives(in: list.text), list.parameters)
            return .array(entries.map { entry.write(ScheduleList.Entry(text: $0, parameters: $1)) })
        }
    }

    /// Joins the schedules of a list into one string, and reports an error if the list is invalid.
    private static func joined(_ items: [Value], at location: DocumentLocation) -> String {
        let texts = items.compactMap(ScheduleList.Entry.text)
        if texts.count != items.count || !ScheduleList.counts.contains(items.count) {
            location.report(Reasons.jobs.scheduleListInvalid())
        } else if texts.contains(where: { $0.contains("TZ=") || $0.contains("|") }) {
            location.report(Reasons.jobs.zoneInEntry())
        }
        return texts.joined(separator: Schedule.separator)
    }
}

extension JobSpec {
    /// The field name of ``schedules``, cached because it is looked up for every stored job.
    package static let scheduleField = name(of: \.schedules)

    /// The job's schedules, with the parameter values that each one sets.
    var schedules: ScheduleList? {
        get { schedule.map { ScheduleList(text: $0, parameters: flow.scheduleParameters) } }
        set {
            schedule = newValue?.text
            flow.scheduleParameters = newValue?.parameters ?? []
        }
    }
}
