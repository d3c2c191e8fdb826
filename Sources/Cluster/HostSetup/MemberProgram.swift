package import CommandTable
internal import Glibc
internal import Membership
internal import Platform
internal import Vocabulary

/// One of the two daemons' programs, which share help, version, errors and exit codes.
package enum MemberProgram: String, CaseIterable, Sendable {
    case master
    case node

    /// The name of the executable and of its systemd unit.
    package var name: String { "rota-\(rawValue)" }

    /// Runs one command line, passing `run` the options merged with the program's settings file.
    ///
    /// `steps` are those that its commands may run in a child process.
    ///
    /// - Returns: 0 on success, 1 on failure, or 2 for an invalid command line.
    package func main(
        _ arguments: [String],
        table: CommandTable,
        steps: [ServiceStep] = [],
        run: (Invocation) async throws -> Int32
    ) async -> Int32 {
        if let step = steps.first(where: { arguments == [ServiceStep.subcommand, $0.name] }) {
            return await step.serve()
        }
        guard arguments != [CommandTable.manualCommand] else {
            print(table.manualPage(section: 8), terminator: "")
            return 0
        }
        do throws(UsageError) {
            switch try table.parse(arguments) {
            case .help(let path): print(table.help(for: path))
            case .version: print("\(table.program) \(table.version)")
            case .run(let invocation):
                let options = table.command(at: invocation.path)?.options ?? []
                return await attempt(arguments) {
                    guard options.contains(MemberOptions.configOption) else {
                        return try await run(invocation)
                    }
                    return try await withSettings(invocation, for: options, run)
                }
            }
            return 0
        } catch {
            printError("\(error)", about: arguments)
            return 2
        }
    }

    private func attempt(_ arguments: [String], _ run: () async throws -> Int32) async -> Int32 {
        do {
            return try await run()
        } catch {
            printError("\(name): \(error)", about: arguments)
            // systemd stops restarting a unit after five exits within ten seconds. Without this
            // delay, a slightly late disk or network would keep this host down permanently.
            if ServiceManager.hasStartedUs { await Task.pause(for: .seconds(3)) }
            return 1
        }
    }

    /// Prints `text`, which may quote a URL that was given in place of a file or a command.
    private func printError(_ text: String, about arguments: [String]) {
        let text = arguments.reduce(text) { $0.hidingCredentials(in: $1) }
        let bytes = Array((text + "\n").utf8)
        _ = unsafe write(STDERR_FILENO, bytes, bytes.count)
    }
}
