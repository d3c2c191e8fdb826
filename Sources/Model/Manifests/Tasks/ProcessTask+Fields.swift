// The fields that commands, containers and Pods share.

internal import Fields
internal import Vocabulary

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
        Field("limits", path, .document, help: "The task's resource limits.").known(
            as: "rlimits"
        )
    }

    static func successField(_ path: Field<Self>.Path<[Int]>) -> Field<Self> {
        Field(
            "success",
            path,
            .successCodes,
            help: "The exit codes that count as success. If not given: 0.",
            example: [0, 2]
        )
        .known(as: "exit_codes", "success_codes")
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

extension Format<[Int]> {
    fileprivate static var exitCodes: Self {
        list(of: .integer(in: Limits.exitCode), count: Limits.exitCodes)
    }

    /// The format of successful exit codes, where `[0]` is the same as omitting the field.
    fileprivate static var successCodes: Self {
        exitCodes.inspected { value, location in
            if value == [] { location.report(Reasons.tasks.noSuccessfulExit()) }
        }
        .mapped({ $0 == [0] ? [] : $0 }, back: \.self)
    }
}
