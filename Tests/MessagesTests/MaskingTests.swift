import Testing
import Vocabulary

@testable import Messages

@Suite struct `Text that a provider echoes` {
    /// The forms are: plain, URL-encoded, JSON without and with an escaped slash, HTML, and Base64.
    @Test(arguments: [
        #"a/b&c"d e"#, "a%2Fb%26c%22d%20e", #"a/b&c\"d e"#, #"a\/b&c\"d e"#, "a/b&amp;c&#34;d e",
        "YS9iJmMiZCBl",
    ])
    func `shows a secret in none of its forms`(form: String) {
        let way = channel(.http, ["url": "https://host", "secret": #"a/b&c"d e"#])
        #expect(way.masking("bad key <\(form)>") == "bad key <***>")
    }

    @Test func `shows no remainder of a secret that contains another`() {
        let way = channel(.dingtalk, ["url": "https://host/hunter2-and-more", "secret": "hunter2"])
        #expect(way.masking("no hunter2-and-more at host") == "no *** at host")
    }
}
