// The fields of a job's parameters, and the values that people give them.

package import Fields
package import Vocabulary

extension JobParameter: Document {
    package static let blank = Self()

    package static let table = FieldTable<Self>([
        Field("type", \.kind, .enumeration, help: "The parameter's type.").alwaysEncoded,
        Field(
            "description",
            \.description,
            .text(bytes: valueBytes),
            help: "A description for whoever starts the job.",
            example: "The day to close."
        ),
        Field(
            "default",
            \.defaultValue,
            .anyScalar,
            help: """
                The default value. Without one, the parameter is required. A `date` may have \
                `{{scheduled_day}}`.
                """,
            example: "eu"
        ),
        Field("choices", \.choices, .choices, help: "The allowed values.", example: ["eu", "us"]),
        Field(
            "pattern",
            \.pattern,
            .text(bytes: valueBytes).expecting("a regular expression such as [a-z]+") { pattern in
                ifValid { try BytePattern("^(\(pattern))$") } != nil
            },
            help: "A regular expression that the entire value must match.",
            example: "[a-z]+"
        ),
        Field("min", \.minimum, .anyInteger, help: "The minimum value.", example: 1),
        Field(
            "max",
            \.maximum,
            .anyInteger,
            help: "The maximum value.",
            example: 31,
            narrowed: { .integer(in: ($0.minimum ?? .min) ... .max) }
        ),
    ])
    .checked { parameter, members in
        // The default must be a valid value itself; reading it reports any error.
        guard let value = members[\.defaultValue], value.scalarText != nil else { return }
        _ = parameter.values.read(value, members.location(of: \.defaultValue))
    }

    /// The format that validates this parameter's values.
    fileprivate var values: Format<String> {
        Format.anyScalar.inspected { value, location in
            if let advice = value.scalarText.flatMap(advice) {
                location.reportInvalid(value, write: advice)
            }
        }
    }
}

extension JobSpec {
    /// Validates the `parameters` of a manual start; returns them keyed by ``InputName``.
    ///
    /// - Throws: An error under `#/parameters` for each unknown, invalid or missing parameter.
    package func inputs(ofParameters given: Value?) throws(Problem) -> [String: String] {
        if given == nil, flow.parameters.isEmpty { return [:] }
        let format = Format.parameterValues(declared: flow.parameters)
        return try DecodingContext.checked { request in
            let location = request["parameters"]
            let values = given == .null ? [:] : format.read(given ?? [:], location) ?? [:]
            for name in flow.missingParameters(in: values) {
                location.report(Reasons.jobs.parameterNeeded(name))
            }
            return InputName.inputs(ofParameters: values)
        }
    }
}

extension FlowSpec {
    /// The parameters that have neither a default nor one of `values`.
    package func missingParameters(in values: [String: String]) -> [String] {
        parameters.filter { $1.defaultValue == nil && values[$0] == nil }.keys.sorted()
    }
}

extension Format<[String: JobParameter]> {
    /// Parameter declarations by name; one without settings is a string parameter.
    static var parameters: Self {
        let parameter = JobParameter.format
        let limit = Limits.jobParameters
        return Self(.map(of: .oneOf([parameter.shape, .null]), count: limit)) { value, location in
            guard let members = location.sortedMembers(of: value) else { return nil }
            if members.count > limit { location.report(Reasons.jobs.tooManyParameters(limit)) }
            var parameters: [String: JobParameter] = [:]
            for (name, member) in members.prefix(limit) {
                if let validationError = ShellTask.validationError(ofVariable: name) {
                    location[name].report(.relaying(validationError))
                }
                let written = member == .null ? nil : parameter.read(member, location[name])
                parameters[name] = written ?? JobParameter()
            }
            let multiline = parameters.values.count { $0.kind == .multiline }
            if multiline > JobParameter.multilineLimit {
                location.report(Reasons.jobs.tooManyMultiline(JobParameter.multilineLimit))
            }
            return parameters
        } write: {
            .object($0.mapValues(parameter.write))
        }
    }
}

extension Format<[String: String]> {
    /// Values of the `declared` parameters; `nil` accepts any name, as the laxest type, multiline.
    static func parameterValues(declared: [String: JobParameter]?) -> Self {
        let value = Shape.oneOf([Format<String>.anyScalar.shape, .null])
        return Self(.map(of: value, count: Limits.jobParameters)) { value, location in
            if let known = declared.map({ KnownNames($0.keys.sorted()) }) {
                guard location.members(of: value, known: known) != nil else { return nil }
            }
            var values: [String: String] = [:]
            // A null counts as omitted. Once the error limit is exceeded, the rest is skipped.
            for (name, member) in location.sortedMembers(of: value) ?? []
            where member != .null && location.context.collectsErrors {
                let parameter = declared?[name] ?? modified(JobParameter()) { $0.kind = .multiline }
                values[name] = parameter.values.read(member, location[name])
            }
            return values
        } write: {
            .object($0.mapValues(Value.string))
        }
    }
}

extension Format<String> {
    fileprivate static var anyScalar: Self {
        let shape = Shape.scalar(bytes: JobParameter.valueBytes)
        return Self(shape, advice: "a string", parse: \.scalarText, write: Value.string)
    }
}

extension Format<[String]> {
    fileprivate static var choices: Self {
        let limit = 100
        return Self(.list(of: .scalar(bytes: .max), count: limit)) { value, location in
            let choices = value.array?.compactMap(\.scalarText) ?? []
            if choices.count != value.array?.count || choices.count > limit {
                location.reportInvalid(value, write: "a list of at most \(limit) values")
            }
            return choices
        } write: {
            .of($0)
        }
    }
}

extension DocumentLocation {
    /// Returns the members of `value`, a mapping with arbitrary keys, sorted by key.
    fileprivate func sortedMembers(of value: Value) -> [(key: String, value: Value)]? {
        if value.object == nil {
            reportInvalid(value, write: "a mapping keyed by parameter name")
        }
        return value.object?.sorted { $0.key < $1.key }
    }
}
