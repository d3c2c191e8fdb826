import CommandTable
import RotaCLI
import TestSupport
import Testing

@Suite struct `A command that is mentioned in Rota's messages` {
    /// What follows "rota" in labels of keys and hashes, and in sentences about the program.
    private let noCommands = [
        "gossip packets", "gossip streams", "invitation", "ring", "store", "vault",
        "and the", "cannot read", "uses no", "wrote",
    ]

    /// Whether `words` begin with a command, or end at a group of commands.
    private func exists(_ words: [String]) -> Bool {
        let table = RotaTable.table
        return !table.subcommands(after: words).isEmpty
            || words.indices.contains { table.command(at: Array(words[...$0])) != nil }
    }

    @Test func `is in the table`() throws {
        var count = 0
        for file in try ProductText.all() {
            for line in file.lines(with: "rota ") {
                // Match "rota" unless it ends a longer word or a path, and capture what follows.
                let matches = line.matches(of: /(?:^|[^\w\/.-])rota ([a-z][a-z -]*)/)
                for match in matches where !noCommands.contains(where: match.1.hasPrefix) {
                    let words = match.1.split(separator: " ").prefix { !$0.hasPrefix("-") }
                    #expect(exists(words.map(String.init)), "\(file.path): rota \(match.1)")
                    count += 1
                }
            }
        }
        // This fails if the search stops finding the commands.
        #expect(count > 200)
    }
}
