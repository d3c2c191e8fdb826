import CommandTable
import Manifests
import RotaCLI
import Synchronization
import Testing
import Vocabulary

@Suite struct `The verbs of objects` {
    /// Each kind, the arguments with which `add` creates one, and a field that takes any text.
    private static let samples: [(kind: String, adding: String, field: String)] = [
        ("calendar", "weekdays=mon,tue", "description"), ("pool", "limit=2", "description"),
        ("channel", "type=sendmail to=ada", "description"), ("template", "title=News", "text"),
        ("policy", "channel=a when=failed,lost", "description"),
        ("job", "--shell true", "description"),
    ]

    private func addSamples(_ cli: TestCLI) async {
        for (kind, adding, field) in Self.samples {
            for name in ["a", "b/1", "b/2"] { await cli.done("\(kind) add \(name) \(adding)") }
            await cli.done("\(kind) set a \(field)=first")
        }
    }

    private func spec(_ kind: String, _ name: String, _ cli: TestCLI) async -> Value? {
        await cli.done("\(kind) show \(name) -o json").document["spec"]
    }

    @Test func `add, show, change and remove one of every kind`() async throws {
        try await TestCLI.with { cli in
            await addSamples(cli)
            for (kind, _, field) in Self.samples {
                let page = await cli.done("\(kind) show a").output
                #expect(page.hasPrefix(kind) && page.contains("first"), "\(page)")
                cli.state.withLock { $0.edit = { $0.replacing("first", with: "second") } }
                let edited = await cli.done("\(kind) edit a -o json").document
                // `addSamples` wrote versions 1 and 2.
                #expect(edited["spec"]?[field] == "second" && edited["version"] == 3, "\(kind)")
                await cli.done("\(kind) set a 'b/*' \(field)=third")
                #expect(await spec(kind, "b/2", cli)?[field] == "third")
                await cli.done("\(kind) set a \(field)=")
                #expect(await spec(kind, "a", cli)?[field] == nil)
                // No object is named `none`, so the command changes nothing, not even `a`.
                #expect(await cli.rota("\(kind) set a none \(field)=x").code == .notFound)
                #expect(await spec(kind, "a", cli)?[field] == nil)
                let some = await cli.done("\(kind) list --filter name:b/ -n 1 -o name")
                #expect(some.output == "\(kind)/b/1\n")
                // Deleting needs a confirmation, which is not given.
                #expect(await cli.rota("\(kind) rm 'b/*'").code == .refused)
                await cli.done("\(kind) rm 'b/*' --yes")
                #expect(await cli.done("\(kind) list -o name").output == "\(kind)/a\n")
            }
        }
    }

    @Test func `never write over what somebody else has written meanwhile`() async throws {
        try await TestCLI.with { cli in
            await addSamples(cli)
            let other = try await TestCLI(at: cli.cluster)
            cli.state.withLock { $0.edit = { $0.replacing("theirs", with: "mine") } }
            for (kind, adding, field) in Self.samples {
                for (round, line) in ["set a \(field)=mine", "edit a"].enumerated() {
                    // The other user writes between this command's read and its write.
                    let theirs = "theirs\(round)"
                    cli.state.withLock { state in
                        state.interruption = {
                            await other.done("\(kind) set a \(field)=\(theirs)")
                        }
                    }
                    #expect(await cli.rota("\(kind) \(line)").code == .conflict, "\(kind) \(line)")
                    #expect(await spec(kind, "a", cli)?[field] == .string(theirs))
                }
                // The failed `edit` has saved its draft, which conflicts with their value.
                let again = await cli.rota("\(kind) edit a --from-saved")
                #expect(
                    again.errors.contains("You and another user both changed 1 field of \(kind)/a")
                )
                // `channel add` would replace the channel after a confirmation, which is not given.
                let refusal: ExitCode = kind == "channel" ? .refused : .conflict
                #expect(await cli.rota("\(kind) add a \(adding)").code == refusal)
            }
        }
    }

    @Test func `neither lose nor show what a channel has sealed`() async throws {
        try await TestCLI.with { cli in
            let adding =
                "channel add ops --type feishu --url https://chat.example/hush --secret hush"
            await cli.done(adding)
            cli.state.withLock { state in
                state.edit = { text in
                    #expect(!text.contains("hush"))
                    return text + "  rate: 5\n"
                }
            }
            for line in ["edit ops", "set ops secret=hush", "set ops rate=", "show ops", "list"] {
                let outcome = await cli.done("channel \(line) -o json")
                #expect(!(outcome.output + outcome.errors).contains("hush"))
            }
            // Adding the channel again needs no confirmation only if its encrypted values are
            // unchanged, so its success shows that they were kept.
            await cli.done(adding)
            // A new URL without the secret is refused, and leaves the channel as it was.
            #expect(await cli.rota("channel set ops url=https://other.example/x").code == .failed)
            await cli.done(adding)
        }
    }

    @Test func `take a manifest of their own kind, and no other`() async throws {
        try await TestCLI.with { cli in
            let path = cli.cluster.folder + "/pool.yaml"
            try CommandEnvironment.thisMachine(transport: cli).files
                .write(path, Array("{kind: pool, name: db, spec: {limit: 2}}".utf8), mode: 0o600)
            #expect(await cli.rota("template add -f \(path)").errors.contains("not a template"))
            await cli.done("pool add -f \(path)")
            await cli.done("pool add big limit=9 -f \(path)")
            #expect(await cli.done("pool list --filter limit:9 -o name").output == "pool/big\n")
        }
    }

    @Test func `set a pool with only a limit, and print the stored object`() async throws {
        try await TestCLI.with { cli in
            await cli.done("pool set db 3")
            await cli.done("pool set db description=kept")
            let pool = await cli.done("pool set db 4 -o json").document
            #expect(pool["kind"] == "pool" && pool["name"] == "db" && pool["version"] == 3)
            #expect(pool["spec"] == ["limit": 4, "description": "kept"])
            #expect(await cli.rota("pool set db four").code == .usage)
        }
    }
}
