// The endpoints for join tokens: reusable, revocable secrets with which hosts join the cluster.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let joinTokens = GetEndpoint<
        Nothing, PageQuery, Listing<JoinTokenView, Nothing>
    >("/v1/cluster/join-tokens", "Lists join tokens, without their secrets")
    package static let createJoinToken = Endpoint<
        Nothing, Nothing, JoinTokenRequest, JoinTokenView
    >(
        method: .post,
        "/v1/cluster/join-tokens",
        "Creates a join token, whose invitation is shown only once",
        statuses: [201]
    )
    package static let removeJoinToken = Endpoint<String, Nothing, Nothing, DeletedView>(
        method: .delete,
        "/v1/cluster/join-tokens/{name}",
        "Revokes a join token"
    )
}

/// The role, tags and other settings that a join token gives to the hosts that use it.
package struct JoinScope: PayloadStruct {
    package enum Role: String, WireEnum {
        case node, master
    }

    package var role = OpenEnum(Role.node)
    package var tags: [String: String] = [:]
    package var isEphemeral = false

    package static let table = FieldTable<Self>([
        .always("role", \.role, "The role of the hosts that join."),
        .always(
            "tags",
            \.tags,
            "The tags that the nodes get. If there are any, a host cannot ask for others.",
            as: ["pool": "web"]
        ),
        .always("ephemeral", \.isEphemeral, "Whether the nodes are forgotten when they vanish."),
    ])
}

package struct JoinTokenRequest: PayloadStruct {
    package var name = ""
    package var scope = JoinScope()
    package var lifetime: Duration?
    package var addresses: [String] = []

    package static let table = FieldTable<Self>([
        Field.always("name", \.name, "The token's name.", as: "web").markedRequired,
        .defaulted("role", \.scope.role, "The role of the hosts that join."),
        .defaulted("tags", \.scope.tags, "The only tags that the nodes get.", as: ["pool": "web"]),
        .defaulted("ephemeral", \.scope.isEphemeral, "Whether the nodes are ephemeral."),
        .optional(
            "ttl",
            \.lifetime,
            "How long the token is valid; by default until it is revoked.",
            as: "90d",
            format: Duration.tokenLifetimeFormat
        ),
        .defaulted(
            "addresses",
            \.addresses,
            "Where hosts find a master; by default the addresses of the running masters.",
            as: ["rota.example.com:8470"]
        ),
    ])
}

package struct JoinTokenView: PayloadStruct {
    package var name = ""
    package var scope = JoinScope()
    package var addresses: [String] = []
    package var expires: Instant?
    package var created = Instant.epoch
    package var author = ""
    package var invitation: String?

    package static let table = FieldTable<Self>(
        [.always("name", \.name, "The token's name.", as: "web")],
        .fields(of: \.scope),
        [
            .always(
                "addresses",
                \.addresses,
                "Where hosts find a master.",
                as: ["rota.example.com:8470"]
            ),
            .always("expires", \.expires, "When the token expires; null if it never does."),
            .always("created", \.created, "When the token was created."),
            .always("by", \.author, "Who created the token.", as: "ada"),
            .optional(
                "invitation",
                \.invitation,
                "The secret argument for `join`; returned only when the token is created.",
                as: "INVITATION"
            ),
        ]
    )

    package func hasExpired(at now: Instant) -> Bool { expires.map { $0 <= now } ?? false }
}
