// The targets as ordinary tests, so that they compile and hold between two runs of the fuzzer.

import Foundation
import Testing

/// Fails the test under way if `holds` is false.
func check(_ holds: Bool, _ claim: @autoclosure () -> String) {
    if !holds { Issue.record("\(claim())") }
}

@Suite struct `A fuzz target` {
    private static let folder = URL(filePath: #filePath).appending(path: "../..").standardized.path
    private static let targets: [String: @Sendable ([UInt8]) -> Void] = [
        "crontabs": fuzzCrontabs, "icalendar": fuzzICalendar, "imports": fuzzImports,
        "json": fuzzJSON, "manifests": fuzzManifests, "packets": fuzzPackets,
        "reports": fuzzReports, "schedules": fuzzSchedules, "seals": fuzzSeals,
        "streams": fuzzStreams, "templates": fuzzTemplates, "zones": fuzzZones,
    ]

    private static func files(in name: String) throws -> [String] {
        try FileManager.default.contentsOfDirectory(atPath: "\(folder)/\(name)").sorted()
    }

    @Test(arguments: try files(in: "Targets").map { $0.prefix { $0 != "." }.lowercased() })
    func `holds for its seeds, and for the first half of each`(_ name: String) throws {
        let target = try #require(Self.targets[name], "add \(name) to the targets above")
        let seeds = try Self.files(in: "Seeds/\(name)")
        #expect(!seeds.isEmpty)
        for seed in seeds {
            let path = "\(Self.folder)/Seeds/\(name)/\(seed)"
            let bytes = Array(try Data(contentsOf: URL(filePath: path)))
            target(bytes)
            target(Array(bytes.prefix(bytes.count / 2)))
        }
    }
}
