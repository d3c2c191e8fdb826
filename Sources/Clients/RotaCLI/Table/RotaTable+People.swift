// The commands about tenants, users, tokens and the audit log.

internal import CommandTable
internal import Manifests
internal import Vocabulary

extension RotaTable {
    /// The self-explanatory names of the object-count quotas other than `jobs`, for help.
    private static let objectQuotas = ObjectKind.allCases.compactMap(\.quota).filter { $0 != .jobs }
        .map(\.rawValue).joined(separator: ", ")

    static let people =
        tenants + users + tokens + [
            Command(
                "console",
                "Print a link that signs your browser in",
                examples: [Example("rota console", "With the rights of your token.")]
            ),
            Command(
                "whoami",
                "Who you are to the cluster, and what you may do",
                examples: [Example("rota whoami", "")]
            ),
            Command(
                "audit list",
                "List who did what",
                details:
                    "The last 50 entries unless told; an admin of the cluster sees all tenants'.",
                options: [
                    Audit.follow, Audit.actors, Audit.actions, Audit.subjects, Audit.start.option,
                    limit,
                ],
                examples: [
                    Example("rota audit list --subject etl/orders", "Who has touched it?"),
                    Example("rota audit list -f -o jsonl", "For a log collector."),
                ]
            ),
        ]

    static let roles = Role.allCases.map(\.word)
    private static let tenant = Argument("TENANT", "The tenant's name", from: Noun.tenant.source)
    private static let user = Argument("USER", "The user's name", from: Noun.user.source)
    private static let userOptions: [Option] = [
        .text("role", "ROLE", "The role in this tenant", from: .choices(roles + ["none"])),
        .text(
            "cluster-role",
            "ROLE",
            "The role in all tenants, and for the hosts",
            from: .choices(roles + ["none"])
        ),
        .text("mail", "ADDRESS", "The user's mail address"),
        .text("language", "CODE", "The console's language", from: .choices(["en", "zh", "none"])),
        .text("tz", "ZONE", "The console's time zone"),
    ]

    private static let tenants = [
        .list(
            "tenant",
            "List tenants with their quotas",
            examples: [Example("rota tenant list", "Who uses how much?")]
        ),
        Command(
            "tenant show",
            "Show a tenant's quotas and defaults",
            arguments: [
                Argument(
                    "TENANT",
                    "Its name; your own unless told",
                    count: .optional,
                    from: Noun.tenant.source
                )
            ],
            examples: [Example("rota tenant show shop", "")]
        ),
        Command(
            "tenant set",
            "Make a tenant, or change its quotas and defaults",
            details: """
                The quotas are jobs, running (runs at once), starts and messages (in an hour), \
                log_bytes, \(objectQuotas), users and timers. \
                Other keys are description, and defaults for jobs: time_zone, owner, \
                keep.runs, timeout and the policies. KEY= without a value removes one.
                """,
            arguments: [
                tenant,
                Argument(
                    "KEY=VALUE",
                    "What to set",
                    count: .any,
                    from: .names(of: CompletionResponder.tenantKeys)
                ),
            ],
            examples: [
                Example("rota tenant set shop jobs=100 running=50", "Two quotas."),
                Example("rota tenant set shop time_zone=Asia/Shanghai", "For its new jobs."),
            ]
        ),
        Command(
            "tenant rm",
            "Remove a tenant that has no "
                + "\(Tenants.plurals(of: .tenantPrimary, .namedInBody)) or users",
            details: """
                Its \(Tenants.plurals(of: .tenantSupporting)), messages and settings go with it. A new \
                tenant of the same name sees nothing of the old one.
                """,
            arguments: [tenant],
            options: [confirmed],
            examples: [Example("rota tenant rm shop --yes", "")]
        ),
    ]

    private static let users = [
        .list("user", "List users with their roles"),
        Command(
            "user show",
            "Show a user's roles and preferences",
            arguments: [user],
            examples: [Example("rota user show ada", "")]
        ),
        Command(
            "user add",
            "Add a user, and print the link that invites",
            arguments: [Argument(user.name, "The new user's name")],
            options: userOptions,
            examples: [
                Example("rota user add ada --role operator", "She may start, kill and pause.")
            ]
        ),
        Command(
            "user set",
            "Change a user's roles or preferences",
            arguments: [user],
            options: userOptions,
            examples: [
                Example(
                    "rota user set ada --tenant shop --role editor",
                    "A role in a further tenant."
                )
            ]
        ),
        Command(
            "user link",
            "Print a link by which a user chooses a new password",
            arguments: [user],
            examples: [Example("rota user link ada", "She has forgotten hers.")]
        ),
        Command(
            "user sessions",
            "List where a user is signed in",
            arguments: [user],
            examples: [Example("rota user sessions ada", "")]
        ),
        Command(
            "user sign-out",
            "End all sessions of a user",
            arguments: [user],
            examples: [Example("rota user sign-out ada", "Her notebook is lost.")]
        ),
        Command(
            "user rm",
            "Remove a user",
            arguments: [user],
            options: [
                .flag("revoke-tokens", "Take back the tokens that the user has made"), confirmed,
            ],
            examples: [
                Example("rota user rm ada --yes", "Tokens that she has made stay, and are listed."),
                Example("rota user rm ada --revoke-tokens", "They end too."),
            ]
        ),
    ]

    private static let tokens = [
        .list("token", "List tokens, and when each was last used"),
        Command(
            "token show",
            "Show what a token may do; never the token itself",
            arguments: [Tokens.id],
            examples: [Example("rota token show 5f0c0f1e9a3b", "")]
        ),
        tokenCreateCommand("create", "Make a token, and print it this once"),
        tokenCreateCommand("add", "The same as token create"),
        Command(
            "token rm",
            "Take a token back",
            arguments: [Tokens.id],
            options: [confirmed],
            examples: [Example("rota token rm 5f0c0f1e9a3b --yes", "")]
        ),
    ]

    private static func tokenCreateCommand(_ verb: String, _ summary: String) -> Command {
        Command(
            "token \(verb)",
            summary,
            arguments: [Tokens.name],
            options: [
                Tokens.nameOption, Tokens.role, Tokens.lifetime, Tokens.app, Tokens.isForCluster,
            ],
            examples: [Example("rota token \(verb) ci --role editor --ttl 90d", "For a pipeline.")]
        )
    }
}
