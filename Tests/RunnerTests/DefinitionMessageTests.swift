import Testing

@testable import Runner

@Suite struct DefinitionMessageTests {
    @Test func `a statement that a database may auto-commit is recognised by its first word`() {
        for (text, word) in [
            ("ALTER TABLE a ADD b INT", "ALTER"), ("UPDATE a SET b=1;\n drop table c", "DROP"),
            ("UPDATE a SET b='CREATE'", nil), ("CALL close_day(?)", nil), ("", nil),
            ("created", nil),
        ] as [(String, String?)] {
            #expect(DDLKeywords.first(in: text) == word, "\(text)")
        }
    }
}
