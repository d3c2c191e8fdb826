// Runs `rota`, from its arguments to its exit code.

internal import CommandTable
internal import Documents
internal import Manifests
internal import Platform
internal import Vocabulary

/// The `rota` program, which does its I/O through an injected `CommandEnvironment`.
package enum RotaProgram {
    /// Runs the command line `words`, which lacks the program's own name.
    package static func run(_ words: [String], in system: CommandEnvironment) async -> ExitCode {
        guard words != [CommandTable.manualCommand] else {
            let topics = HelpTopic.allCases.map { (title: $0.rawValue, text: $0.text) }
            system.print(RotaTable.table.manualPage(section: 1, topics: topics))
            return .done
        }
        let request: Request
        do throws(UsageError) {
            request = try RotaTable.table.parse(words)
        } catch {
            system.printError("\(error)\n")
            return .usage
        }
        switch request {
        case .help(let path): system.print(RotaTable.table.help(for: path))
        case .version: system.print("rota \(rotaVersion)\n")
        case .run(let invocation): return await run(invocation, in: system)
        }
        return .done
    }

    private static func run(
        _ invocation: Invocation,
        in system: CommandEnvironment
    ) async -> ExitCode {
        switch invocation.path.joined(separator: " ") {
        case "version": system.print("rota \(rotaVersion)\n")
        case "help": return help(invocation.arguments("WORD"), in: system)
        case "completion":
            let shell = invocation.argument("SHELL").flatMap(Shell.init(rawValue:)) ?? .bash
            system.print(RotaTable.table.completionScript(shell))
        case "schema":
            let schema = JSON.bytes(Manifest.schema, pretty: true)
            system.terminal.write(schema + "\n".utf8, to: .output)
        case "__complete": await CompletionResponder.print(invocation.arguments("WORD"), in: system)
        default: return await runInSession(invocation, in: system)
        }
        return .done
    }

    private static func runInSession(
        _ invocation: Invocation,
        in system: CommandEnvironment
    ) async -> ExitCode {
        let path = invocation.path.joined(separator: " ")
        let color = invocation.text(GlobalOption.color)
        let styler = Styler(option: color, system: system, stream: .errors)
        let verbosity: Verbosity = invocation.has(GlobalOption.verbose) ? .verbose : .normal
        do throws(Failure) {
            guard let verb = RotaTable.verbs.first(where: { $0.command.path == invocation.path })
            else {
                throw Failure("rota \(path) is not implemented")
            }
            if let conflict = verb.command.optionConflict(in: invocation) { throw .usage(conflict) }
            let session = try Session(invocation, system: system)
            // A missing tenant explains both an empty list and a failure, so report it either way.
            defer { session.api.missingTenantNote.map(session.printNote) }
            do throws(Failure) {
                let code = try await verb.run(session.resolvingNames())
                if code == .done { warnOfUnusedOptions(session) }
                return code
            } catch {
                let failure = await session.suggesting(on: error)
                throw failure.inTenant(invocation.text(GlobalOption.tenant))
            }
        } catch {
            let words =
                error.isUsage
                ? usage(error, of: "rota \(path)")
                : error.text(styler: styler, verbosity: verbosity)
            let document = error.document(in: OutputFormat(invocation))
            system.printError(document ?? words.wrapped(to: system.width(of: .errors), indent: 2))
            return error.code
        }
    }

    /// Reports the options that the command never read, and that therefore had no effect.
    private static func warnOfUnusedOptions(_ session: Session) {
        let general = (GlobalOption.all + [RotaTable.confirmed]).map(\.name)
        for name in session.invocation.unreadOptions where !general.contains(name) {
            session.printNote(
                "note: --\(name) was ignored, because it does not apply to this use of the command"
            )
        }
    }

    /// Formats a command's usage error in the same way as the parser's errors.
    private static func usage(_ failure: Failure, of command: String) -> String {
        let problem = UsageError.Problem.other(failure.what)
        return "\(UsageError(command: command, problem: problem, example: failure.next))\n"
    }

    private static func help(_ words: [String], in system: CommandEnvironment) -> ExitCode {
        if words.count == 1, let topic = HelpTopic(rawValue: words[0]) {
            system.print(topic.text)
            return .done
        }
        let table = RotaTable.table
        let isKnown = table.command(at: words) != nil || !table.subcommands(after: words).isEmpty
        guard words.isEmpty || isKnown else {
            let topics = HelpTopic.allCases.map(\.rawValue)
            let known = table.subcommands(after: []).map(\.word) + topics
            let near = words[0].nearest(among: known).map { ". Did you mean \"\($0)\"?" } ?? ""
            let typed = words.joined(separator: " ").quoted
            system.printError("rota help: there is no command or topic \(typed)\(near)\n")
            return .usage
        }
        system.print(table.help(for: words))
        return .done
    }
}

extension CommandEnvironment {
    /// The width of `stream`, or `nil` if that is not a terminal.
    func width(of stream: Terminal.Stream) -> Int? {
        terminal.isTerminal(stream) ? terminal.width : nil
    }

    func printError(_ text: String) { terminal.write(Array(text.utf8), to: .errors) }

    func print(_ text: String) {
        terminal.write(Array(text.utf8), to: .output)
    }
}
