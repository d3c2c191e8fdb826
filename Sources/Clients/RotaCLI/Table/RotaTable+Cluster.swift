// The commands about members and keys.

internal import API
internal import CommandTable

extension RotaTable {
    private static let keyID = Noun.key.argument("The key's number")

    static let clusters: [Verb] = [
        Command(
            "cluster status",
            "Show every member and any problems it has",
            details: """
                Shows each member as the responding master sees it: its state, how far its job \
                list lags, its clock offset, its load, and its encryption key. Exits with 1 if a \
                member has a problem. -o wide shows addresses, releases and time zone data.
                """,
            examples: [
                "rota cluster status": "Check that every member is healthy.",
                "rota cluster status -o json": "For monitoring; the exit code also reports health.",
            ]
        ).handled(by: ClusterStatus.show),
        Command(
            "cluster invite",
            "Print the command that joins another host to the cluster",
            details: """
                Any number of hosts can use the invitation until it expires, or until the \
                cluster's key is changed. An invitation for a client contains no secret: it only \
                identifies the master and its certificate authority. For an invitation that lasts, \
                see rota cluster join-token.
                """,
            options: [
                .text(
                    "role",
                    "ROLE",
                    "The new host's role; node by default",
                    from: .choices(InvitedRole.allCases.map(\.word))
                ),
                .duration("ttl", "How long the invitation is valid, at most 24h (default: 15m)"),
            ],
            examples: [
                "rota cluster invite": "Run the printed command on the new host.",
                "rota cluster invite | ssh web2 sudo rota-node join -":
                    "Or send the invitation over SSH.",
            ]
        ).handled(by: Invitations.invite),
        Command(
            "cluster join-token create",
            "Create a lasting invitation, for an autoscaler or a provisioning tool",
            details: """
                Any number of hosts can join with the token until you revoke it, even after the \
                cluster's key has changed. It gives them the keys and the store's password.
                """,
            arguments: [JoinTokenCommands.name],
            options: [
                JoinTokenCommands.role, JoinTokenCommands.tag, JoinTokenCommands.ephemeral,
                JoinTokenCommands.lifetime, JoinTokenCommands.address,
            ],
            examples: [
                "rota cluster join-token create web --tag pool=web --ephemeral":
                    "For the hosts of an autoscaling group."
            ]
        ).handled(by: JoinTokenCommands.create),
        Command(
            "cluster join-token list",
            "List the join tokens, without their secrets",
            examples: ["rota cluster join-token list": "Which hosts can join, and until when?"]
        ).handled(by: JoinTokenCommands.list),
        Command(
            "cluster join-token rm",
            "Revoke a join token",
            details: "No further host can join with it. Hosts that have joined stay members.",
            arguments: [JoinTokenCommands.existing],
            options: [confirmed],
            examples: ["rota cluster join-token rm web --yes": "Revoke the token web."]
        ).handled(by: JoinTokenCommands.remove),
        Command(
            "cluster key list",
            "List the keys, and which members have them",
            details: """
                Queries every live member. Shows each key's number and fingerprint, never the key \
                itself.
                """,
            examples: ["rota cluster key list": "Has every member got the new key?"]
        ).handled(by: ClusterKeys.list),
        Command(
            "cluster key add",
            "Create a new key and distribute it to every member",
            details: """
                The key is encrypted for each member and distributed through the store, but is not \
                used yet. If a new key is already waiting, it is returned instead of a second one. \
                Unreachable members get the key when they come back.
                """,
            options: [
                .repeated(
                    "forget",
                    "NAME",
                    "Stop giving keys to this member, because it is permanently gone or was stolen",
                    from: Noun.node.source
                )
            ],
            examples: [
                "rota cluster key add": "Step 1 of 3 in a key rotation.",
                "rota cluster key add --forget n3":
                    "Create a key that the stolen node n3 never gets.",
            ]
        ).handled(by: ClusterKeys.add),
        Command(
            "cluster key use",
            "Encrypt with this key from now on",
            details: "Fails unless every live member confirms that it has the key.",
            arguments: [keyID],
            examples: ["rota cluster key use 2": "Step 2 of 3 in a key rotation."]
        ).handled(by: ClusterKeys.use),
        Command(
            "cluster key rm",
            "Remove a key, and reject anything encrypted with it from now on",
            details: """
                Fails for the key in use, and while a live member still encrypts with it. \
                Unreachable members get the current keys from the store when they come back.
                """,
            arguments: [keyID],
            options: [confirmed],
            examples: ["rota cluster key rm 1 --yes": "Step 3 of 3 in a key rotation."]
        ).handled(by: ClusterKeys.remove),
    ]
}
