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
    package func mappingNames(
        in table: CommandTable,
        _ name: (NameArgument) -> String
    ) -> Self {
        guard let command = table.command(at: path) else { return self }
        var (arguments, options) = (arguments, options)
        for argument in command.arguments {
            guard case .names(let kind) = argument.source else { continue }
            arguments[argument.name] = arguments[argument.name]?.map {
                name(NameArgument(kind: kind, word: $0))
            }
        }
        for option in command.options + table.globalOptions {
            guard case .names(let kind) = option.source else { continue }
            options[option.name] = options[option.name]?.map {
                name(NameArgument(kind: kind, word: $0))
            }
        }
        return Self(path: path, arguments: arguments, options: options, reads: reads)
    }
}
