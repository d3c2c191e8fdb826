import Testing
import Vocabulary

@Suite struct CredentialURLTests {
    private static let signs =
        Array("/@?#:&=,[] \\'é\u{301}").map(String.init) + ["://", "%zz", "?x="]

    @Test func `any password is found whole, and no other part has a piece of it`() throws {
        var random = SeededGenerator(seed: 11)
        for _ in 0..<5_000 {
            let password = (0...Int.random(in: 0...5, using: &random)).map { _ in
                ["", "777", "QQQ"].randomElement(using: &random)!
                    + Self.signs.randomElement(using: &random)!
            }.joined()
            let address = ["db:5432/app", "a,[::1]:1/app?user=x@y&sslmode=require", "db"]
                .randomElement(using: &random)!
            let text = "postgres://app:\(password)@\(address)"
            let url = try #require(CredentialURL(text, options: ["user", "sslmode"]))
            #expect(
                url.password?.utf8.elementsEqual(password.utf8) == true && url.user == "app",
                "\(text)"
            )
            #expect(url.withoutCredentials == "postgres://\(address)" && url.text == text)
            let escaped = CredentialURL(url.escaped, hasFreePath: true)
            #expect(escaped?.password == url.password && escaped?.hosts == url.hosts, "\(text)")
        }
    }

    /// The second URL is ambiguous, since `8443/@ops?to=a` could also be a password.
    @Test(arguments: [
        ("https://chat.example/hooks/a@b/c", "chat.example", false),
        ("https://chat.example:8443/@ops?to=a@b", "chat.example:8443", true),
        ("https://bot:pw@chat.example/hooks", "chat.example", false),
        ("https://bot:p/w@chat.example/hooks", "chat.example", false),
    ])
    func `an @ in a path stays there if a valid host precedes it`(
        text: String,
        hosts: String,
        isAmbiguous: Bool
    ) {
        let url = CredentialURL(text, hasFreePath: true)
        #expect(url?.hosts == hosts && url?.isAmbiguous == isAmbiguous && url?.text == text)
    }
}
