// The texts that a job brings, on their way through documents.

import Documents
import Fields
import Manifests
import Testing
import Vocabulary

@Suite struct `A file that is attached to a job` {
    @Test(arguments: [
        "", "no end", "a\r\nb\r\n", "\u{FEFF}a\n", "e\u{301}\n", "\u{E9}\n", "a\n\n\n", " a\n\tb\n",
        "a\n \n", "a\u{85}b\u{2028}\n", "1.0", "null", "a\n---\n...\n", "a\n\u{301}b \n",
        "\u{1B}[m",
    ])
    func `keeps every byte through JSON and YAML`(text: String) throws {
        var task = ShellTask(script: "#!/bin/sh\n" + text)
        task.files = [TaskFile(name: "e\u{301}/1.0", text: text)]
        let yaml = YAML.text(task.encoded, keyOrder: .ofManifests)
        let read = try #require(YAML.parse(Array(yaml.utf8), texts: .ofManifests).first)
        #expect(try ShellTask(checking: read) == task)
        #expect(try ShellTask(checking: JSON.parse(JSON.bytes(task.encoded))) == task)
    }

    @Test func `differs from its other Unicode normal form`() {
        #expect(ShellTask(script: "#!/\u{E9}") != ShellTask(script: "#!/e\u{301}"))
        #expect(TaskFile(name: "\u{E9}", text: "") != TaskFile(name: "e\u{301}", text: ""))
    }
}
