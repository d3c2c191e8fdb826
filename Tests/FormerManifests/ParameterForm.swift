// A job's parameters as a document, and the values that people give them.

package import Vocabulary

/// Reads and writes `parameters`.
package enum ParameterForm {
    /// The most parameters of a job.
    package static let limit = 32
    private static let fieldNames = [
        "type", "description", "default", "choices", "pattern", "min", "max",
    ]

    /// Checks the `parameters` of a start by hand; answers them by ``InputName``.
    ///
    /// - Throws: What is unknown, wrong or missing, each below `#/parameters`.
    package static func inputs(
        _ given: Value?,
        for spec: JobSpec
    ) throws(Problem) -> [String: String] {
        var inputs: [String: String] = [:]
        try MappingReader.read(["parameters": given ?? [:]], at: "#", known: ["parameters"]) {
            fields in
            let values = values(fields, declared: spec.flow.parameters)
            for name in spec.flow.lacking(in: values) {
                fields.fault(
                    "parameters",
                    "\(name) has no default; give it, as in -p \(name)=VALUE"
                )
            }
            for (name, value) in values { inputs[InputName.parameter(name)] = value }
        }
        return inputs
    }

    static func values(
        _ fields: MappingReader,
        declared: [String: JobParameter]?
    ) -> [String: String] {
        guard let given = fields.mapping("parameters", known: declared?.keys.sorted()) else {
            return [:]
        }
        var values: [String: String] = [:]
        for name in fields.names(under: "parameters") where !fields.faults.isFull {
            values[name] = value(name, in: given, declared?[name] ?? JobParameter())
        }
        return values
    }

    static func read(_ fields: MappingReader) -> [String: JobParameter] {
        guard let all = fields.mapping("parameters") else { return [:] }
        let names = fields.names(under: "parameters")
        if names.count > limit { fields.fault("parameters", "write at most \(limit)") }
        var parameters: [String: JobParameter] = [:]
        for name in names.prefix(limit) {
            if let flaw = ShellTask.flaw(ofVariable: name) { all.fault(name, flaw) }
            parameters[name] = all.mapping(name, known: fieldNames).map(parameter) ?? JobParameter()
        }
        return parameters
    }

    private static func parameter(_ fields: MappingReader) -> JobParameter {
        var parameter = JobParameter()
        parameter.kind = fields.word("type") ?? .text
        parameter.description = fields.text("description", limit: JobParameter.valueBytes) ?? ""
        parameter.least = fields.integer("min", in: .min ... .max)
        parameter.most = fields.integer("max", in: (parameter.least ?? .min) ... .max)
        parameter.pattern = fields.text("pattern", limit: JobParameter.valueBytes)
        if let pattern = parameter.pattern, (try? BytePattern("^(\(pattern))$")) == nil {
            fields.wrong("pattern", .string(pattern), write: "a regular expression such as [a-z]+")
        }
        if let choices = fields["choices"] {
            parameter.choices = choices.array?.compactMap(\.scalarText) ?? []
            if parameter.choices.count != choices.array?.count || parameter.choices.count > 100 {
                fields.wrong("choices", choices, write: "a list of at most 100 values")
            }
        }
        parameter.standard = value("default", in: fields, parameter)
        return parameter
    }

    private static func value(
        _ name: String,
        in fields: MappingReader,
        _ parameter: JobParameter
    ) -> String? {
        guard let value = fields[name] else { return nil }
        if let advice = value.scalarText.map(parameter.advice) ?? "a text" {
            fields.wrong(name, value, write: advice)
        }
        return value.scalarText
    }

    static func value(of parameter: JobParameter) -> Value {
        var fields = WrittenFields()
        fields["type"] = .string(parameter.kind.rawValue)
        fields.add("description", parameter.description, unless: "")
        fields["default"] = parameter.standard.map { .string($0) }
        fields["choices"] = parameter.choices.isEmpty ? nil : .of(parameter.choices)
        fields["pattern"] = parameter.pattern.map { .string($0) }
        fields["min"] = parameter.least.map { .of($0) }
        fields["max"] = parameter.most.map { .of($0) }
        return .object(fields.all)
    }
}

extension FlowSpec {
    /// The parameters that have neither a default nor one of `values`.
    func lacking(in values: [String: String]) -> [String] {
        parameters.filter { $1.standard == nil && values[$0] == nil }.keys.sorted()
    }
}

extension Value {
    var scalarText: String? {
        switch self {
        case .string(let text): text
        case .integer(let number): "\(number)"
        case .number(let number): "\(number)"
        case .bool(let flag): "\(flag)"
        case .null, .array, .object: nil
        }
    }
}

extension MappingReader {
    func names(under name: String) -> [String] { self[name]?.object?.keys.sorted() ?? [] }

    /// The mapping under `name`; without `known`, any name may be in it.
    func mapping(_ name: String, known: [String]? = nil) -> MappingReader? {
        self[name].flatMap {
            MappingReader($0, at: place(name), known: known ?? names(under: name), faults: faults)
        }
    }
}
