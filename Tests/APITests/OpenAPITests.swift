import API
import Fields
import Testing
import Vocabulary

@Suite struct `The description of an endpoint` {
    private let document: Value

    init() {
        let put = Endpoint<String, ParcelQuery, ParcelView, Listing<ParcelView, Nothing>>(
            method: .put,
            "/v1/parcels/{name}",
            "Sends a parcel",
            statuses: [201, 204],
            [.listsAllTenants]
        )
        let health = GetEndpoint<Nothing, Nothing, Nothing>(
            "/healthz",
            "Lives",
            media: ["text/plain"]
        )
        document = OpenAPI.document(
            of: [
                OpenAPI.Operation(put.descriptor, access: "tenant editor", scope: .tenant),
                OpenAPI.Operation(health.descriptor, access: "anybody", scope: .open),
                OpenAPI.Operation(
                    Endpoints.runUnsaved.descriptor,
                    access: "editor",
                    scope: .tenant
                ),
            ],
            summary: "A post office."
        )
    }

    private var put: Value { document["paths"]?["/v1/parcels/{name}"]?["put"] ?? .null }

    private func schema(_ name: String) throws -> Value {
        try #require(document["components"]?["schemas"]?[name])
    }

    @Test func `lists its own parameters and those that the router handles for it`() {
        let places = put.items("parameters").map { "\($0.text("in")) \($0.text("name"))" }
        let query = ["limit", "cursor", "size", "heavy", "from", "wait", "tenant"]
        let headers = ["If-Match", "If-None-Match", "Idempotency-Key", "Rota-New-Tenant"]
        #expect(
            places == ["path name"] + query.map { "query \($0)" } + headers.map { "header \($0)" }
        )
        // The parameter at index 1 is `limit`.
        #expect(put.items("parameters")[1]["schema"]?["maximum"] == 1_000)
    }

    @Test func `has a closed request schema, and a response schema open to later fields`() throws {
        let request = try #require(put["requestBody"]?["content"]?["application/json"])
        #expect(request["schema"]?["additionalProperties"] == false)
        #expect(try schema("Parcel")["additionalProperties"] == nil)
    }

    @Test func `has an example for each body`() {
        let answer = put["responses"]?["201"]?["content"]?["application/json"]
        #expect(answer?["example"]?["items"]?.array?.first == ParcelView.example)
        #expect(
            put["requestBody"]?["content"]?["application/json"]?["example"] == ParcelView.example
        )
        #expect(put["responses"]?["204"]?["content"] == nil)
    }

    @Test func `marks fields that are always present as required, and nullable ones`() throws {
        let parcel = try schema("Parcel")
        #expect(parcel["required"] == ["name", "size", "sent"])
        #expect(parcel["properties"]?["size"]?["enum"] == ["small", "large"])
        let sent: Value = [["type": "string", "format": "date-time"], ["type": "null"]]
        #expect(parcel["properties"]?["sent"]?["anyOf"] == sent)
    }

    @Test func `refers only to schemas that it has`() {
        let prefix = "#/components/schemas/"
        let named = document.allStrings.filter { $0.hasPrefix(prefix) }
            .map { String($0.dropFirst(prefix.count)) }
        #expect(Set(named) == Set((document["components"]?["schemas"]?.object ?? [:]).keys))
        // `ParcelPage` is the listing of parcels, and `JobSpec` comes from `runUnsaved`.
        #expect(Set(named).isSuperset(of: ["ParcelPage", "ParcelLabel", "Problem", "JobSpec"]))
    }

    @Test func `has the fields of every task`() throws {
        let tasks = try #require(schema("JobSpec")["properties"])
        #expect(tasks["http"]?["properties"]?["url"] != nil)
        #expect(tasks["sql"]?["properties"]?["statement"] != nil)
    }

    @Test func `requires no token for public endpoints`() throws {
        let health = try #require(document["paths"]?["/healthz"]?["get"])
        #expect(health["security"] == [] && health["parameters"] == [])
        #expect(health["responses"]?["200"]?["content"] == ["text/plain": [:]])
        #expect(put["security"] == nil && put["x-access"] == "tenant editor")
    }
}

@Suite struct `A refusal` {
    @Test func `is encoded with its errors and all its details`() {
        let problem = Problem(
            .quota,
            .relaying("Too many."),
            errors: [Problem.FieldDetail(pointer: "#/name", Reasons.validation.fieldMissing(nil))],
            extra: ["limit": 3, "unlisted": 1_004]
        )
        let expected: Value = [
            "type": "/problems/quota", "title": "Quota exceeded", "status": 403,
            "detail": "Too many.", "code": "relayed", "values": ["text": "Too many."],
            "errors": [
                [
                    "pointer": "#/name", "detail": "this is missing", "code": "field-missing",
                    "values": [:],
                ]
            ],
            "limit": 3, "unlisted": 1_004,
        ]
        #expect(problem.value == expected)
        #expect(ProblemView(lenient: problem.value).kind == .quota)
    }
}
