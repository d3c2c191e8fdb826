// What plans, histories and the audit log say of a changed script.

import Testing
import Vocabulary

@testable import Operations

@Suite struct `The diff of a script` {
    private let long = ["#!/bin/sh"] + (2...9_000).map { "echo \($0)" }

    private func spec(_ lines: [String]) -> Value {
        ["shell": ["script": .string(lines.joined(separator: "\n"))]]
    }

    @Test func `has the changed lines, however far apart`() {
        var edited = long
        edited[8_999] = "exit 1"
        edited.remove(at: 4_999)
        edited.insert("set -e", at: 1)
        #expect(
            SpecDiff.lines(from: spec(long), to: spec(edited)) == [
                "shell.script: 88895 bytes → 88889 bytes", "shell.script:2: + set -e",
                "shell.script:5000: - echo 5000", "shell.script:9000: - echo 9000",
                "shell.script:9000: + exit 1",
            ]
        )
    }

    @Test func `has only the changed lines of any multi-line field`() {
        let (old, new): (Value, Value) = ("a\nb\nc\n", "a\nB\nc\n")
        let cases: [(Value, Value, String)] = [
            (["shell": old], ["shell": new], "shell"),
            (["shell": old], ["shell": ["command": new]], "shell.command"),
            (["http": ["body": old]], ["http": ["body": new]], "http.body"),
            (["args": ["-c", old]], ["args": ["-c", new]], "args.1"),
        ]
        for (before, after, path) in cases {
            #expect(
                SpecDiff.summary(from: before, to: after) == ["\(path):2: - b", "\(path):2: + B"]
            )
        }
        // A value that becomes multi-line text is shown as removed, followed by the added lines.
        let retyped = SpecDiff.summary(from: ["body": 1], to: ["body": "a\nb"])
        #expect(retyped == ["body: 1 → (default)", "body:1: + a", "body:2: + b"])
        let command: Value = ["shell": .string(long.joined(separator: "\n"))]
        // For a command, `lines` gives the whole value, whereas `summary` lists its lines.
        let whole = "shell: (default) → \"\(long.joined(separator: "\\n"))\""
        #expect(SpecDiff.lines(from: [:], to: command) == [whole])
        let added = SpecDiff.summary(from: [:], to: command)
        // At most 40 changed lines are shown, followed by a note.
        #expect(added.count == 41 && added.last == "shell: and more")
    }

    @Test func `shows a change at the end of a long line`() {
        let start = String(repeating: "中", count: 500)
        let lines = SpecDiff.lines(from: spec([start + "1"]), to: spec([start + "2"]))
        // The excerpt has up to 100 bytes before the change, which are 33 characters of 3 bytes.
        #expect(lines.last == "shell.script:1: + …\(start.prefix(33))2")
    }

    @Test func `stays short if all is new`() {
        let other = long.map { $0 + String(repeating: "x", count: 1_000) }
        let lines = SpecDiff.lines(from: spec(long), to: spec(Array(other.prefix(200))))
        // The change in size, 40 changed lines, and a note.
        #expect(lines.count == 42 && lines.last == "shell.script: and more")
        // A line's text is cut at 200 bytes, and follows the field's name and the line number.
        #expect(lines.allSatisfy { $0.utf8.count < 250 })
        #expect(
            SpecDiff.lines(from: ["shell": "true"], to: spec(long))
                == [#"shell: "true" → {}"#, "shell.script: (none) → 88895 bytes"]
        )
    }

    @Test func `tells files apart by their bytes`() {
        let lines = SpecDiff.lines(
            // Both texts are é, composed and decomposed, which Swift's strings treat as equal.
            from: ["shell": ["command": "a", "files": ["gone": "x", "text": "\u{E9}"]]],
            to: ["shell": ["command": "b", "files": ["text": "e\u{301}"]]]
        )
        #expect(
            lines == [
                #"shell.command: "a" → "b""#, "shell.files.gone: 1 byte → (none)",
                "shell.files.text: 2 bytes → 3 bytes", "shell.files.text:1: - é",
                "shell.files.text:1: + é",
            ]
        )
    }
}
