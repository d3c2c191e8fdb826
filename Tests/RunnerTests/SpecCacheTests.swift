// Specs that are cached on their way to the runner.

import Testing
import Vocabulary

@testable import Runner

@Suite struct `Cached specs` {
    @Test func `are never confused with similar ones`() throws {
        let writer = SpecCache()
        let reader = SpecCache()
        // The first two are equal as strings, and name different files.
        let commands = ["cat \u{E9}", "cat e\u{301}"] + (0..<10).map { "echo \($0)" }
        // All commands but the second share a digest.
        for index in [0, 1, 0, 1] + commands.indices + [0] {
            let spec = SharedSpec(JobSpec(task: .shell(ShellTask(command: commands[index]))))
            let digest = Digest(high: 0, low: index == 1 ? 1 : 0)
            let text = writer.text(of: spec, digest)
            let back = try #require(reader.decode(text, digest))
            // An empty cache encodes anew, so it shows what the bytes should be.
            #expect(Array(SpecCache().text(of: back, digest).utf8) == Array(text.utf8))
            #expect(Array(SpecCache().text(of: spec, digest).utf8) == Array(text.utf8))
        }
    }

    @Test func `have their templates compiled once`() throws {
        let (texts, digest) = (SpecCache(), Digest(high: 0, low: 1))
        let spec = SharedSpec(JobSpec(task: .http(HTTPTask(url: "http://h/{{run}}"))))
        let text = texts.text(of: spec, digest)
        let first = try #require(texts.decode(text, digest)?.templates)
        #expect(first.variables == [.run, .payload] && first.url?.names == ["run"])
        #expect(texts.decode(text, digest)?.templates === first)
    }
}
