// Finds and replaces the object names in a command line.

/// A command-line word that names an object, with the object's kind.
package struct NameArgument: Hashable, Sendable {
    package let kind: String
    package let word: String
}

extension Invocation {
    /// The arguments and options that name objects, as `table` declares them.
    package func nameArguments(in table: CommandTable) -> Set<NameArgument> {
        var found: Set<NameArgument> = []
        _ = mappingNames(in: table) { word in
            found.insert(word)
            return word.word
        }
        return found
    }

    /// Returns a copy in which each object name is replaced by the result of `name`.
    package func mappingNames(in table: CommandTable, _ name: (NameArgument) -> String) -> Self {
        guard let command = table.command(at: path) else { return self }
        var (arguments, options) = (arguments, options)
        func replace(_ words: inout [String]?, from source: ValueSource) {
            guard case .names(let kind) = source else { return }
            words = words?.map { name(NameArgument(kind: kind, word: $0)) }
        }
        for argument in command.arguments {
            replace(&arguments[argument.name], from: argument.source)
        }
        for option in command.options + table.globalOptions {
            replace(&options[option.name], from: option.source)
        }
        return Self(path: path, arguments: arguments, options: options, reads: reads)
    }
}
