internal import Documents
internal import Membership
package import Platform
package import Vocabulary

/// A command's work on the store; request and result are JSON, so it can run as the service's user.
package struct ServiceStep: Sendable {
    /// The first argument of the child process; it is internal, and so in no table of commands.
    static let subcommand = "service-step"

    let name: String
    private let perform: @Sendable (Value) async throws -> Value

    package init(_ name: String, perform: @escaping @Sendable (Value) async throws -> Value) {
        self.name = name
        self.perform = perform
    }

    /// Performs the step as `user`: in this process if that is its own, and otherwise in a child.
    ///
    /// - Throws: The step's error, as a ``MemberError`` if it comes from the child.
    package func run(
        _ request: Value,
        as user: HostUser,
        of program: MemberProgram
    ) async throws -> Value {
        guard user.userID != HostUser.ownID else { return try await perform(request) }
        let output = try await ServiceProcess(program: program, user: user)
            .run([Self.subcommand, name], input: JSON.bytes(request))
        let reply = try JSON.parse(output)
        if let error = reply["error"]?.string { throw MemberError(error) }
        return reply["result"] ?? .null
    }

    /// The child's side: reads a request from standard input, and replies after any other output.
    func serve() async -> Int32 {
        let reply: Value
        do {
            var request: [UInt8] = []
            while case let more = try Terminal.read(limit: 65_536), !more.isEmpty {
                request += more
            }
            reply = ["result": try await perform(try JSON.parse(request))]
        } catch { reply = ["error": .string("\(error)")] }
        Terminal.flush()
        Terminal.write([0] + JSON.bytes(reply), to: .output)  // A zero precedes the reply.
        return 0
    }
}
