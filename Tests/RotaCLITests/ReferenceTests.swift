import ReferencePages
import CommandTable
import RotaCLI
import TestSupport
import Testing

@Suite struct `The reference of rota` {
    @Test func `matches its command table`() throws {
        // The text after a semicolon concerns single commands, and is listed under them instead.
        let codes = ExitCode.allCases.map {
            ["\($0.rawValue)", String($0.meaning.prefix { $0 != ";" })]
        }
        let page = RotaTable.table.referencePage(introduction: [
            "This page is generated from the program's command definitions.",
            "## Exit codes",
            "Under each command stand the codes that mean something of their own there. "
                + "5 also stands for a name that is taken, or for something that is still in use.",
            MarkdownTable.text(["code", "meaning"], codes),
            "## Environment", block(HelpTopic.environment.text),
            "## Forms of output", block(HelpTopic.formats.text),
        ]) { command in
            let exits = CommandExit.all(of: command).map {
                "- Exit \($0.code.rawValue): \($0.meaning)."
            }
            return exits.isEmpty ? [] : [exits.joined(separator: "\n")]
        }
        try expectGolden(page, named: "../../../docs/reference/rota.md")
    }

    private func block(_ text: String) -> String { "```text\n\(text)```" }

    @Test func `names exit codes only of existing commands`() {
        let paths = Set(RotaTable.table.commands.map { $0.path.joined(separator: " ") })
        #expect(Set(CommandExit.named.flatMap(\.commands)).subtracting(paths) == [])
    }

    @Test func `has every exit code that the help of an option names`() {
        for command in RotaTable.table.commands {
            let told = command.options.flatMap { $0.summary.matches(of: /exit (\d+)/) }
            let listed = CommandExit.all(of: command).map { "\($0.code.rawValue)" }
            #expect(Set(told.map { String($0.1) }).isSubset(of: listed), "\(command.path)")
        }
    }
}
