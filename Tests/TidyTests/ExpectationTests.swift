import Foundation
import Testing

/// A test that can pass without having looked at anything guards nothing.
@Suite struct `Every test` {
    let files: [SourceFile]

    init() throws {
        // This file's samples are faulty on purpose.
        files = try SourceTree.files().filter { $0.isTest && !#filePath.hasSuffix($0.path) }
    }

    @Test func `records an issue before it returns early`() {
        let tests = files.flatMap { file in
            file.functionTexts.filter(\.isTest).map { (path: file.path, text: $0) }
        }
        #expect(tests.count > 1_000)  // The search for tests must itself have worked.
        let places = tests.flatMap { test in test.text.silentReturns.map { "\(test.path):\($0)" } }
        #expect(places == [], "use try #require, Issue.record or .enabled(if:)")
    }

    @Test func `expects something`() {
        let places = files.flatMap { file in
            file.testsWithoutExpectation.map { "\(file.path):\($0)" }
        }
        #expect(places == [], "say with #expect what must hold")
    }

    /// The scripts select the files of a module by this ending, and would not run any other.
    @Test func `is in a file whose name ends in Tests`() {
        for file in files where !file.path.hasSuffix("Tests.swift") {
            #expect(file.functionTexts.filter(\.isTest).isEmpty, "\(file.path)")
        }
    }

    @Test func `that returns without recording an issue is detected, but not a closure's return`() {
        let file = sample(
            """
            @Test func `a sample`() {
                guard case .done = result else { return }
                for item in items {
                    if item.isOdd { return }
                    guard item.isSound else {
                        return
                    }
                }
                guard case .done = result else {
                    Issue.record("not done")
                    return
                }
                listen { event in
                    guard case .chunk = event else { return }
                }
            }
            """
        )
        // These are line numbers in the sample.
        #expect(file.functionTexts.flatMap(\.silentReturns) == [2, 4, 6])
    }

    @Test func `without an expectation is detected, unless a helper has one`() {
        let file = sample(
            """
            @Test func `only sends`() async {
                // No #expect(…) here.
                _ = try? await send()
            }
            @Test func `has a helper`() {
                compareAll()
            }
            func send() async throws {}
            func compareAll() { compare(1) }
            func compare(_ number: Int) {
                #expect(number == 1)
            }
            """
        )
        #expect(file.testsWithoutExpectation == [1])
    }

    private func sample(_ text: String) -> SourceFile {
        SourceFile(path: "Tests/Sample.swift", lines: text.components(separatedBy: "\n"))
    }
}
