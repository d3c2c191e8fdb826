internal import Platform

/// The entry point of `rota`.
package enum RotaMain {
    /// Runs the command line of this process and ends the process with its exit code.
    package static func run() async -> Never {
        DetachedThread.exitIfForbidden()
        Terminal.exitOnInterrupt()
        let system = CommandEnvironment.thisMachine(transport: HTTPTransport())
        let code = await RotaProgram.run(Array(CommandLine.arguments.dropFirst()), in: system)
        Terminal.exit(code.rawValue)
    }
}
