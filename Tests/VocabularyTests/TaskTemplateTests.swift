import Testing
import Vocabulary

@Suite struct `A value in a URL` {
    private func url(_ text: String, _ value: String, mayBeEmpty: Bool = false) -> String {
        do throws(ValidationError) {
            let values = ["parameters.id": value, "job": "."]
            return try TaskTemplate(text).filledURL(with: values) { _ in mayBeEmpty }
        } catch {
            return error.detail
        }
    }

    @Test(arguments: [
        // Each row is a path and the value of `parameters.id`; `{{job}}` is always ".".
        ("{{parameters.id}}", ".."), ("{{parameters.id}}", "."), ("{{parameters.id}}/x", ".."),
        ("{{parameters.id}}?a=1", ".."), ("{{parameters.id}}#a", ".."),
        (".{{parameters.id}}", "."), (".{{parameters.id}}", ""), ("%2E{{parameters.id}}", "."),
        ("%{{parameters.id}}", "2e"), ("{{parameters.id}}{{job}}", "."),
        ("{{parameters.id}};v=1", ".."), ("{{parameters.id}}", "../x"),
        ("{{parameters.id}}", "a/../../b"), ("{{parameters.id}}", #"..\x"#),
        ("{{json.parameters.id}}", ".."), ("{{job}}x/a/{{parameters.id}}", ".."),
    ])
    func `cannot escape its segment`(path: String, value: String) {
        let answer = url("https://api.example/v1/sessions/" + path, value, mayBeEmpty: true)
        #expect(answer.hasPrefix("{{parameters.id}} would put . or .. into the path"))
    }

    @Test(arguments: [
        // Each row is a path, the value of `parameters.id`, and the filled path. Only a `.` or
        // `..` segment that a value creates in the path is refused.
        ("{{parameters.id}}", "a.b", "a.b"), ("{{parameters.id}}", "...", "..."),
        ("{{parameters.id}}", "a/b?c#d", "a%2Fb%3Fc%23d"),
        ("{{parameters.id}}", "%2e%2e", "%252e%252e"), ("v{{parameters.id}}", "..", "v.."),
        ("../{{parameters.id}}", "7", "../7"), ("a?to=/{{parameters.id}}", "..", "a?to=/.."),
        ("a?to={{parameters.id}}", "", "a?to="), ("a{{parameters.id}}//b/", "", "a//b/"),
    ])
    func `is otherwise only percent-encoded`(path: String, value: String, filled: String) {
        #expect(url("https://api.example/" + path, value) == "https://api.example/" + filled)
    }

    @Test func `empties a segment only where that is allowed`() {
        let text = "https://api.example/sessions/{{parameters.id}}"
        #expect(url(text, "").hasPrefix("{{parameters.id}} is empty"))
        #expect(url(text + "/keys", "").hasPrefix("{{parameters.id}} is empty"))
        #expect(url(text, "", mayBeEmpty: true) == "https://api.example/sessions/")
    }
}

@Suite struct `A name with the json prefix` {
    @Test func `gives a value that cannot end its string`() throws {
        // `{{job}}` has no prefix, so its quote, the last character of the result, is not escaped.
        let template = try TaskTemplate(#""{{json.parameters.a}}" "{{ json.secret.S }}" {{job}}"#)
        let values = [
            // U+0301 combines with the quote into one `Character`; the quote must still be escaped.
            "parameters.a": "x\", \\ \n\u{1}\u{1F}é", "secret.S": "\"\u{301}", "job": "\"",
        ]
        #expect(
            try template.filled(with: values)
                == #""x\", \\ \n\u0001\u001fé" "\""# + "\u{301}" + #"" ""#
        )
    }

    @Test func `depends on the value of the name after the prefix`() throws {
        let template = try TaskTemplate("{{json.after.load.rows}}{{json.secret.S}}{{json.node}}")
        #expect(template.names == ["after.load.rows", "node"])
        #expect(template.inputs == ["after.load.rows"])
        #expect(template.secrets == ["S"])
        let validationError = #expect(throws: ValidationError.self) {
            try template.filled(with: [:])
        }
        #expect(validationError?.detail.hasSuffix("print it with ::set") == true)
    }

    @Test(arguments: ["json.", "json.nothing", "json.json.job", "json.open", "json.secret."])
    func `is refused unless that name is known`(name: String) {
        #expect(throws: ValidationError.self) { try TaskTemplate("{{\(name)}}") }
    }

    @Test func `leaves the templates of other programs alone`() {
        #expect(!"docker inspect --format '{{json .Config}}'".namesInput)
        #expect("{{json.parameters.note}}".namesInput)
    }
}
