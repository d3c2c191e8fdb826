import TestSupport
import Testing
import Vocabulary

@Suite struct `Rota's environment variables` {
    /// `test_manual.py` compares that file with the manual.
    @Test func `are those of the golden file`() throws {
        let names =
            EnvironmentVariable.allCases.map(\.rawValue)
            + RunVariable.allCases.compactMap(\.variable)
        try expectGolden(names.sorted().map { $0 + "\n" }.joined(), named: "variables.txt")
    }
}
