// The fields that commands, containers and Pods share.

package import Fields
package import Vocabulary

// Callers pass the key path, because one formed on the protocol would not equal the concrete
// type's.
extension ProgramTask where Self: Document {
    static func environmentField(_ path: Field<Self>.Path<[String: String]>) -> Field<Self> {
        Field(
            "environment",
            path,
            .map(
                of: .looseText(bytes: ShellTask.Limits.variableBytes),
                count: ShellTask.Limits.variables
            ) { name, _ in
                ShellTask.validationError(ofVariable: name)
            },
            help: "The environment variables, in addition to those that begin with `ROTA_`.",
            example: ["LEVEL": "3"]
        )
        .known(as: "env")
    }

    static func inputField(_ path: Field<Self>.Path<String?>) -> Field<Self> {
        Field(
            "input",
            path,
            .text(bytes: Limits.inputBytes),
            help: "The task's standard input.",
            example: "yes"
        )
        .known(as: "stdin")
    }

    /// `idAdvice` says what to write instead of a numeric id, such as `1000` or `1000:1000`.
    static func userField(_ path: Field<Self>.Path<String?>, idAdvice: String? = nil) -> Field<Self>
    {
        let name = Format<String>.text(bytes: Limits.userBytes)
            .only("the name of a user, such as backup", where: ShellTask.isUser)
        return Field(
            "user",
            path,
            name.reading { value, location in
                guard let idAdvice, value.integer != nil || value.string?.first?.isNumber == true
                else { return name.read(value, location) }
                location.reportInvalid(value, write: idAdvice)
                return nil
            },
            help: "The user to run as, which the host rule must allow.",
            example: "backup"
        )
        .known(as: "run_as", "username")
    }

    static func limitsField(_ path: Field<Self>.Path<TaskLimits>) -> Field<Self> {
        Field("limits", path, .document, help: "The task's resource limits.").known(as: "rlimits")
    }

    static func successField<Rule: Equatable & Sendable>(
        _ path: Field<Self>.Path<Rule>,
        _ format: Format<Rule>
    ) -> Field<Self> {
        Field(
            "success",
            path,
            format,
            help: "The exit codes that count as success. If not given: 0.",
            example: [0, 2]
        )
        .known(as: "exit_codes", "success_codes")
    }

    static func successField(rule path: Field<Self>.Path<SuccessRule>) -> Field<Self> {
        successField(path, .document).shortened(to: .field(SuccessRule.name(of: \.codes)))
    }

    static func skipField(_ path: Field<Self>.Path<[Int]>) -> Field<Self> {
        Field(
            "skip",
            path,
            .exitCodes,
            help: "The exit codes that mean there was nothing to do.",
            example: [3]
        )
    }
}

/// When a command or a container has succeeded.
package struct SuccessRule: Equatable, Sendable, Document {
    package static let blank = Self()

    var codes: [Int] = []
    var failurePattern: String?

    package static let table = FieldTable<Self>([
        Field(
            "codes",
            \.codes,
            .successCodes,
            help: "The exit codes that count as success. If not given: 0.",
            example: [0, 2]
        ),
        Field(
            "unless_output",
            \.failurePattern,
            .text(bytes: 1_024),
            help: "A regular expression that fails the run if a line of its output matches.",
            example: "^(ERROR|FATAL)"
        )
        .checked { rule, members in
            guard let text = rule.failurePattern else { return }
            do throws(ValidationError) { _ = try LineSearch(text) } catch {
                members.report(\.failurePattern, .relaying(error.detail))
            }
        },
    ])

    /// The mapping, or `codes` alone.
    package static let format = table.format.or(.successCodes) {
        $0.object == nil
    } expand: {
        Self(codes: $0)
    } shorten: { rule in
        rule.failurePattern == nil ? rule.codes : nil
    }
}

extension ProcessTask {
    fileprivate var successRule: SuccessRule {
        get { SuccessRule(codes: successCodes, failurePattern: failurePattern) }
        set { (successCodes, failurePattern) = (newValue.codes, newValue.failurePattern) }
    }
}

extension ShellTask {
    package var success: SuccessRule {
        get { successRule }
        set { successRule = newValue }
    }
}

extension ContainerTask {
    package var success: SuccessRule {
        get { successRule }
        set { successRule = newValue }
    }
}

extension Format<[Int]> {
    fileprivate static var exitCodes: Self {
        list(of: .integer(in: Limits.exitCode), count: Limits.exitCodes)
    }

    /// The format of successful exit codes, where `[0]` is the same as omitting the field.
    static var successCodes: Self {
        exitCodes.inspected { value, location in
            if value == [] { location.report(Reasons.tasks.noSuccessfulExit()) }
        }
        .mapped({ $0 == [0] ? [] : $0 }, back: \.self)  // An empty list stands for the default.
    }
}
