import Foundation
import Testing
import Vocabulary

@Suite struct `An environment variable of Rota` {
    @Test func `is on a page for users or for contributors`() throws {
        let root = URL(filePath: #filePath).appending(path: "../../..").standardized
        var words: Set<String> = []
        for folder in ["docs", "contributing"].map({ root.appending(path: $0) }) {
            let paths = try FileManager.default.subpathsOfDirectory(atPath: folder.path)
            for path in paths where path.hasSuffix(".md") {
                let page = try String(contentsOf: folder.appending(path: path), encoding: .utf8)
                let names = page.utf8.split { !"ABCDEFGHIJKLMNOPQRSTUVWXYZ_".utf8.contains($0) }
                words.formUnion(names.compactMap { String($0) })
            }
        }
        let names =
            EnvironmentVariable.allCases.map(\.rawValue)
            + RunVariable.allCases.compactMap(\.variable)
        #expect(names.filter { !words.contains($0) } == [])
    }
}
