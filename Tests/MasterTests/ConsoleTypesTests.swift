import API
import Fields
import MemberAPI
import TestSupport
import Testing

@testable import Master

@Suite(.tags(.integration)) struct `The console's types` {
    @Test func `are what the tables of the API's answers say`() async throws {
        let cluster = try await MasterCluster()
        let endpoints = MasterAPI.routes(cluster.master.context).compactMap(\.endpoint)
        try await cluster.end()
        var types = TypeScript()
        let payloads = endpoints.flatMap { [$0.responseType] + $0.lineTypes } + [ProblemView.self]
        for payload in payloads { types.add(payload) }
        let text = """
            // Generated from the tables of the API's answers; do not edit. To renew it: make
            // generated

            // prettier-ignore
            declare namespace API {
            \(types.declarations.sorted { $0.key < $1.key }.map(\.value).joined(separator: "\n"))
            }

            """
        try expectGolden(text, named: "../../../console/types.d.ts")
    }
}

/// Writes the types of shapes, and collects a declaration for each name.
private struct TypeScript {
    private(set) var declarations: [String: String] = [:]

    mutating func add<Content: Payload>(_ payload: Content.Type) {
        // Only the effect is needed: `type(of:)` declares every named shape that it meets.
        _ = type(of: payload.format.shape)
    }

    private mutating func type(of shape: Shape) -> String {
        switch shape {
        case .text, .phrase, .duration, .instant, .scalar, .size: return "string"
        case .word(let words): return words.map { "'\($0)'" }.joined(separator: " | ")
        case .flag: return "boolean"
        case .integer, .number: return "number"
        case .null: return "null"
        case .data: return "any"
        case .list(let entry, count: _): return "Array<\(type(of: entry))>"
        case .map(let entry, count: _): return "Record<string, \(type(of: entry))>"
        case .mapping(let fields): return "{ \(fields.map { member($0) }.joined(separator: " ")) }"
        case .oneOf(let shapes): return shapes.map { type(of: $0) }.joined(separator: " | ")
        // The editor goes by `editor/described.js`, and keeps the fields that it does not know.
        case .variants, .patch: return "Record<string, any>"
        case .named(let name, let shape):
            if declarations[name] == nil { declarations[name] = declaration(of: name, shape) }
            return name
        }
    }

    private mutating func declaration(of name: String, _ shape: Shape) -> String {
        guard case .mapping(let fields) = shape else {
            return "  type \(name) = \(type(of: shape));"
        }
        let members = fields.map { field in
            "    /** \(field.help.replacing("*/", with: "* /")) */\n    \(member(field))\n"
        }
        return "  interface \(name) {\n\(members.joined())  }"
    }

    private mutating func member(_ field: FieldDescription) -> String {
        "\(field.name)\(field.presence == .required ? "" : "?"): \(type(of: field.shape));"
    }
}
