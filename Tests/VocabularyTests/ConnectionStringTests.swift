import Testing
import Vocabulary

@Suite struct ConnectionStringTests {
    private func detail(_ text: String, template: Bool = false) -> String? {
        do throws(ValidationError) {
            _ = template ? try ConnectionString(template: text) : try ConnectionString(text)
            return nil
        } catch {
            return error.detail
        }
    }

    @Test func `keys and values are split as the driver manager splits them`() throws {
        let whole = try ConnectionString("Driver={A b};  Server = db ;;Data Base=x;")
        #expect(whole.pairs.map(\.key) == ["driver", "server", "database"])
        #expect(whole.pairs.map(\.value) == ["A b", "db", "x"])
        let braces = try ConnectionString("pwd={a;b}}c};uid=")
        #expect(braces.pairs.map(\.value) == ["a;b}c", ""])
        #expect(try ConnectionString("shop").source == "shop")
        #expect(try ConnectionString("DSN=shop;uid=u;PWD=p").isDataSourceOnly)
        #expect(try !ConnectionString("DSN=shop;Database=/etc/x").isDataSourceOnly)
    }

    @Test(arguments: [
        "Driver=/tmp/evil.so", "DRIVER={/tmp/evil.so}", "driver = ./evil.so", "Driver=",
        "Driver=libevil.so.1", "Driver={evil.so}",
        "Driver=..;Database=x", "DSN=a;Driver={a/b}", "FILEDSN=/tmp/x.dsn", "SaveFile=/etc/passwd",
        "Driver=SQLite3;LoadExt=/tmp/evil.so", "Driver=SQLite3;TraceFile=/x", "Trace=1;DSN=a",
        "/tmp/x", "a{b", "DSN=a;b", "DSN=a;=b", "DSN={a", "DSN={a}b", "DSN=a{b}", "DSN=a;dsn=b",
        "D\u{0}SN=a", "DSN=a;Dri\u{2060}ver=/x",
    ])
    func `what loads code, reaches files or is ambiguous is refused`(text: String) {
        #expect(detail(text) != nil)
    }

    @Test func `a template is validated by the text around its names`() throws {
        for text in [
            // A name may supply the whole string or a value; `{{open}}` is a literal `{{`.
            "{{secret.A}}", "DSN={{secret.A}}", "shop_{{shard}}", "Driver=X;Server={{node}}.db",
            "DSN=a;Database={{open}}x",
        ] {
            #expect(detail(text, template: true) == nil, "\(text)")
        }
        for text in [
            // A name may not supply the driver or a key, and a password has a field of its own.
            "Driver={{secret.A}}", "Driver=a{{node}}", "DSN=a;{{secret.A}}=b",
            "DSN=a;{{secret.A}}", "DSN=a;Pwd={{secret.A}}", "DSN=a;Pass Word=x",
        ] {
            #expect(detail(text, template: true) != nil, "\(text)")
        }
        #expect(detail("DSN=a;Pwd={{secret.A}}", template: true)?.contains("password: ") == true)
        // A template is validated again once it is filled in, since a value may add a driver.
        #expect(detail("DSN=a;Driver=/tmp/evil.so") != nil)
    }

    @Test func `no input causes a trap`() {
        var random = SeededGenerator(seed: 3)
        // U+FFFC is the character that the parser substitutes for a name in double braces.
        let pieces = ["DSN", "=", ";", "{", "}", "}}", "{{", " ", "driver", "/", "x", "\u{FFFC}"]
        var refused = 0
        for _ in 0..<5_000 {
            let count = Int(random.next() % 9)
            let text = (0..<count).map { _ in pieces[Int(random.next() % UInt64(pieces.count))] }
            for isTemplate in [false, true] {
                guard let detail = detail(text.joined(), template: isTemplate) else { continue }
                #expect(!detail.isEmpty, "\(text.joined())")
                refused += 1
            }
        }
        // Each of the 5,000 texts is parsed twice.
        #expect((1..<10_000).contains(refused), "some texts are sound, and some are not")
    }
}
