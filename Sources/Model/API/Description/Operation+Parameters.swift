// The parameters and headers that are common to many endpoints.

internal import Fields
internal import Vocabulary

extension OpenAPI.Operation {
    /// The endpoint's query parameters, plus `tenant` where it applies.
    var query: [FieldDescription] {
        let listsAll = endpoint.traits.contains(.listsAllTenants)
        guard listsAll || scope == .tenant, !endpoint.captures.contains("tenant") else {
            return endpoint.query
        }
        let help =
            listsAll
            ? "The tenant; `*` for all tenants that the caller may see."
            : "The tenant that the request applies to."
        return endpoint.query + [.text("tenant", help, as: "default")]
    }

    /// The endpoint's headers, plus those common to routes with its HTTP method.
    var headers: [FieldDescription] {
        let method = endpoint.method
        let targetsObject = endpoint.captures.contains("name")
        var headers = endpoint.headers
        if method != .get, targetsObject {
            headers.append(
                .text(
                    "If-Match",
                    "Apply the change only if the object still has this version; `*` "
                        + "accepts any version.",
                    as: "*"
                )
            )
        }
        if method == .put, targetsObject {
            let help = "Create the object only if it does not exist yet."
            headers.append(FieldDescription("If-None-Match", .word(["*"]), help: help))
        }
        if method != .get, scope != .open {
            headers.append(.text("Idempotency-Key", "Makes a repeated request take effect once."))
        }
        if method != .get, scope == .tenant {
            let help = "With `refuse`, the request fails instead of creating a new tenant."
            headers.append(.text("Rota-New-Tenant", help, as: "refuse"))
        }
        return headers
    }
}

extension FieldDescription {
    static let buildHeader = text(
        AppBuilds.header,
        "The caller's app and build, which keeps its timers from the workers of older builds.",
        as: "billing=417"
    )
    static let workerHeader = text(
        DeclarationRequest.workerHeader,
        "The declaring worker's name. With it, a refused job does not hold back the others.",
        as: "web3/2117/8f3c"
    )

    static func pathParameter(_ name: String) -> Self {
        let known: [Self] = [
            .text("name", "A name; write a slash in it as `%2F`.", as: "report"),
            .text("tenant", "A tenant's name.", as: "default"),
            .text("user", "A user's name.", as: "ada"),
            .text("app", "An application's name.", as: "billing"),
            .text("token", "The secret token that Rota put into this URL when issuing it."),
            Self("version", .integer(1...Int.max), help: "A version of the object.", example: 1),
        ]
        return known.first { $0.name == name }
            ?? .text(name, "The resource's identifier, as returned when it was created or listed.")
    }

    fileprivate static func text(_ name: String, _ help: String, as example: Value? = nil) -> Self {
        Self(name, .text(bytes: .max), help: help, example: example)
    }
}
