// The endpoints that invite hosts and admit them to a cluster.

package import Fields
package import Vocabulary

extension Endpoints {
    /// A request with this header gets the masters' addresses in the response header of that name.
    package static let mastersHeader = "Rota-Masters"

    package static let authority = text("/v1/cluster/authority", "Shows the CA certificate")
    package static let invite = Endpoint<Nothing, Nothing, InvitationRequest, InvitationView>(
        method: .post,
        "/v1/cluster/invitations",
        "Invites a host",
        statuses: [201]
    )
    /// Admits a host; anyone may call this, so the body's size is checked before it is parsed.
    package static let join = Endpoint<Nothing, Nothing, JoinRequest, AdmissionView>(
        method: .post,
        "/v1/cluster/members:join",
        "Admits a host that presents an invitation ticket",
        [.readsRawBody]
    )
}

package enum InvitedRole: String, WireEnum {
    case node, master, client
}

package struct InvitationRequest: PayloadStruct {
    package static let defaultLifetime = Duration.seconds(15 * 60)

    /// The host's role; `nil` means a node.
    package var role: OpenEnum<InvitedRole>?
    package var lifetime: Duration?

    package static let table = FieldTable<Self>([
        .optional("role", \.role, "The role of the invited host; `node` by default.").rejectingNull,
        .optional(
            "ttl",
            \.lifetime,
            "How long the invitation is valid; \(DurationText.format(defaultLifetime)) by "
                + "default.",
            as: "1h",
            format: .duration(in: .seconds(1) ... .seconds(86_400))
        ).rejectingNull,
    ])
}

package struct InvitationView: PayloadStruct {
    package var text = ""
    package var role = OpenEnum(InvitedRole.node)
    package var command = ""
    package var expires: Instant?
    package var isForOneHost = false
    package var publicCommand: String?

    package static let table = FieldTable<Self>([
        .always(
            "invitation",
            \.text,
            "The invitation string; keep it secret if it lets a node or master join the cluster.",
            as: "INVITATION"
        ),
        .always("role", \.role, "The role of the invited host."),
        .always(
            "command",
            \.command,
            "The command to run on the invited host.",
            as: "rota-node join INVITATION"
        ),
        .always("expires", \.expires, "When the invitation expires; null for a client invitation."),
        .always(
            "one_host",
            \.isForOneHost,
            "Whether the store is local to one host, so that other hosts cannot reach it."
        ),
        .optional(
            "public_command",
            \.publicCommand,
            "For a client, the command that connects through the master's `public-url`, if set.",
            as: "rota context add fleet --url https://example.com/rota --token-file -"
        ),
    ])
}

package struct JoinRequest: PayloadStruct {
    package var ticket = ""
    package var names: [NodeName] = []
    package var configuredNames: [NodeName] = []
    package var tags: [String: String] = [:]

    package static let table = FieldTable<Self>([
        .always("ticket", \.ticket, "The ticket from the invitation.", as: "TICKET"),
        .always("names", \.names, "The names of the members that the host will run."),
        .defaulted("configured", \.configuredNames, "The members that the host already runs."),
        .defaulted("tags", \.tags, "The tags that the host asks for.", as: ["disk": "ssd"]),
    ])
}

/// The response to a join request: the data that a host needs to become a member.
package struct AdmissionView: PayloadStruct {
    /// The cluster's secrets, which are not encrypted and so are sent only over HTTPS.
    package struct Secrets: PayloadStruct {
        package var keys = ""
        package var storeURL = ""
        package var storeFiles: [String: String] = [:]
        package var authority = ""
        package var authorityKey: String?

        package static let table = FieldTable<Self>([
            .always("keys", \.keys, "The text of the cluster's key file.", as: "KEYS"),
            .always("store", \.storeURL, "The store's address.", as: "postgresql://rota@db/rota"),
            .defaulted(
                "store_files",
                \.storeFiles,
                "The files that the store's address names, by their options, in Base64.",
                as: ["sslrootcert": "UEVN"]
            ),
            .always("authority", \.authority, "The certificates to trust, in PEM.", as: "PEM"),
            .always(
                "authority_key",
                \.authorityKey,
                "The CA's private key, in PEM; null for a node.",
                as: .null
            ),
        ])
    }

    package var secrets = Secrets()
    package var storeID = ""
    package var seenAt = ""
    package var scope: JoinScope?
    package var keepsLogsInStore = false
    package var isolatesTenants = false
    package var masters: [String] = []

    package static let table = FieldTable<Self>([
        .always("secrets", \.secrets, "The secrets that the cluster's members share."),
        .always(
            "store_id",
            \.storeID,
            "The store's id, with which the host verifies that it reached the right store.",
            as: "5f0c9a7e"
        ),
        .always("seen_at", \.seenAt, "The address that the request came from.", as: "192.0.2.7"),
        .optional("scope", \.scope, "What the join token prescribes, if the host presented one."),
        .defaulted("logs_in_store", \.keepsLogsInStore, "Whether the store also holds the logs."),
        .defaulted(
            "isolate_tenants",
            \.isolatesTenants,
            "Whether the host is to serve only the tenants that are set up on it."
        ),
        .defaulted("masters", \.masters, "The masters' addresses.", as: ["192.0.2.1:8470"]),
    ])
}
