import Foundation
import Testing

@Suite struct `An error that is ignored` {
    @Test func `goes through a function that says why`() throws {
        // The library for applications does not depend on the module that has those functions.
        let ignoring = try SourceTree.files().filter { file in
            file.path.hasPrefix("Sources/") && file.target != "RotaWorker"
                && file.lines.contains { $0.contains(" try? ") || $0.contains("(try? ") }
        }
        let names = Set(ignoring.compactMap { $0.path.split(separator: "/").last })
        // The first file defines those functions; the second ignores the cancellation of a sleep.
        #expect(names == ["IgnoredErrors.swift", "ActivityMonitor.swift"])
    }
}
