import API
import Fields
import MemberAPI
import TestSupport
import Testing
import Vocabulary

@testable import Master

/// What the compiler cannot see in a table of fields.
@Suite(.tags(.integration)) struct `Every endpoint` {
    /// Those that no master serves.
    private static let ofNodes = [
        Endpoints.nodeStatus.descriptor, Endpoints.jobFeed.descriptor,
        Endpoints.callback.descriptor,
        Endpoints.pollWork.descriptor, Endpoints.reportWork.descriptor,
        Endpoints.declareJobs.descriptor, Endpoints.startWork.descriptor,
        Endpoints.workResult.descriptor,
    ]

    private let endpoints: [EndpointDescription]

    init() async throws {
        let cluster = try await MasterCluster()
        endpoints = MasterAPI.routes(cluster.master.context).compactMap(\.endpoint) + Self.ofNodes
        try await cluster.end()
    }

    private var payloads: [any Payload.Type] {
        endpoints.flatMap { [$0.queryType, $0.bodyType, $0.responseType] + $0.lineTypes }
    }

    /// Each `{…}` in a pattern must have one parameter in the endpoint's path type.
    @Test func `has a step for each pair of braces in its pattern`() {
        #expect(!endpoints.isEmpty)
        #expect(endpoints.filter { $0.segmentCount != $0.captures.count }.map(\.pattern) == [])
    }

    /// Detects a field that is bound to the wrong property, since its value would not round-trip.
    @Test func `has examples that decode without errors and encode to the same value`() throws {
        for type in payloads { try expectRoundTrip(of: type) }
    }

    private func expectRoundTrip<Content: Payload>(of type: Content.Type) throws {
        let example = try #require(type.example, "a text of \(type) has no example")
        let written = try Content(checking: example).value
        for field in type.table.descriptions {
            let given = example[field.name]
            // Encoding omits a field with its default value; an empty default is not described.
            let isDefault = given == field.defaultValue || [[], [:], ""].contains(given)
            #expect(written[field.name] == given || isDefault, "\(type): \(field.name)")
        }
    }

    @Test func `lists each field once, with help text that ends in a full stop`() {
        for shape in payloads.map({ $0.wireShape }) {
            #expect(
                Set(shape.mappingNames).count == shape.mappingNames.count,
                "\(shape.mappingNames)"
            )
            #expect(shape.allFields.filter { !$0.help.hasSuffix(".") }.map(\.name) == [])
        }
    }
}

extension Payload {
    fileprivate static var wireShape: Shape { .mapping(table.descriptions) }
}

extension Shape {
    fileprivate var mappingNames: [String] {
        if case .mapping(let fields) = self { fields.map(\.name) } else { [] }
    }
}

@Suite(.tags(.integration)) struct `The body of a request` {
    @Test(arguments: ["PUT", "PATCH"])
    func `erases no tenant's settings by a spec that is null`(method: String) async throws {
        let cluster = try await MasterCluster()
        let spec: Value = ["description": "The shop"]
        _ = try await cluster.ask("PUT", "/v1/tenants/shop", ["spec": spec])
        #expect(try await cluster.ask(method, "/v1/tenants/shop", ["spec": .null]).status == 422)
        let tenant = try await cluster.ask("GET", "/v1/tenants/shop").document
        #expect(tenant["spec"]?["description"] == "The shop")
        try await cluster.end()
    }

    @Test func `that the description shows as an example is taken`() async throws {
        let cluster = try await MasterCluster()
        let paths = try await cluster.ask("GET", "/v1/openapi.json").document["paths"]
        // The first example creates the job `report`, which the second one pauses.
        for pattern in ["/v1/jobs", "/v1/jobs/{name}:pause", "/v1/apply", "/v1/tokens"] {
            let body = paths?[pattern]?["post"]?["requestBody"]?["content"]?["application/json"]
            let path = pattern.replacing("{name}", with: "report")
            let answer = try await cluster.ask("POST", path, try #require(body?["example"]))
            #expect(answer.status < 300, "\(pattern): \(answer.document)")
        }
        try await cluster.end()
    }

    @Test func `is refused with its numbers as they were written`() async throws {
        let cluster = try await MasterCluster()
        let answer = try await cluster.ask("POST", "/v1/tokens", text: #"{"name": 12e4}"#)
        #expect(answer.document.text("detail").hasPrefix("name: this is 12e4;"))
        try await cluster.end()
    }
}
