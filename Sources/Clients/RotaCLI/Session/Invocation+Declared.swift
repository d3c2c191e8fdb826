// Accessors that read an invocation by `Option` and `Argument` declarations.

internal import CommandTable

extension Invocation {
    func has(_ option: Option) -> Bool { flag(option.name) }

    func text(_ option: Option) -> String? { text(option.name) }

    func texts(_ option: Option) -> [String] { texts(option.name) }

    func number(_ option: Option) -> Int? { number(option.name) }

    func duration(_ option: Option) -> Duration? { duration(option.name) }

    /// Returns the value of a required `argument`.
    func value(_ argument: Argument) -> String { values(argument).first ?? "" }

    var job: String { value(RotaTable.jobName) }

    /// The id of the command's run, already resolved if the user gave a job's name.
    var run: String { value(RotaTable.runID) }

    func values(_ argument: Argument) -> [String] { arguments(argument.name) }
}
