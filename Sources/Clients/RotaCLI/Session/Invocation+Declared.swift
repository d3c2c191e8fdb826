// Accessors that read an invocation by `Option` and `Argument` declarations.

internal import CommandTable

extension Invocation {
    /// Whether `option` is given.
    func has(_ option: Option) -> Bool { flag(option.name) }

    /// The value of `option`; `nil` if it is left out.
    func text(_ option: Option) -> String? { text(option.name) }

    /// All values of a repeated `option`, in the order given.
    func texts(_ option: Option) -> [String] { texts(option.name) }

    func number(_ option: Option) -> Int? { number(option.name) }

    func duration(_ option: Option) -> Duration? { duration(option.name) }

    /// Returns the value of a required `argument`.
    func value(_ argument: Argument) -> String { values(argument).first ?? "" }

    /// The id of the command's run, already resolved if the user gave a job's name.
    var run: String { value(RotaTable.runID) }

    /// All words for `argument`.
    func values(_ argument: Argument) -> [String] { arguments(argument.name) }
}
