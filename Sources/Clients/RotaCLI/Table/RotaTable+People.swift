// The commands about tenants, users, tokens and the audit log.

internal import CommandTable
internal import Manifests
internal import Vocabulary

extension RotaTable {
    /// The names of the quotas on object counts, except `jobs`, as a list for help.
    private static let objectQuotas = ObjectKind.allCases.compactMap(\.quota).filter { $0 != .jobs }
        .map(\.rawValue).joined(separator: ", ")

    static let people: [Verb] =
        tenants + users + tokens + [
            Command(
                "login",
                "Sign in as yourself, through a browser",
                details: """
                    Prints a link, which you can open on any machine, and saves a personal token \
                    in a context. The token has your present roles, and ends with your account. A \
                    context that has the token of a service is left as it is.
                    """,
                options: [Logins.noBrowser],
                examples: ["rota login --url https://rota.example.org": "Sign in to that cluster."]
            ).handled(by: Logins.logIn),
            Command(
                "logout",
                "Revoke the token that rota login has saved",
                examples: [Example("rota logout")]
            )
            .handled(by: Logins.logOut),
            Command(
                "console",
                "Print a link that signs you in to the web console",
                examples: ["rota console": "Sign in with your token's permissions."]
            ).handled(by: Users.console),
            Command(
                "whoami",
                "Show who you are signed in as, and your roles",
                examples: [Example("rota whoami")]
            ).handled(by: Users.whoami),
            Command(
                "audit list",
                "List who did what",
                details:
                    """
                    Lists the last 50 entries by default. A cluster admin sees the entries of all \
                    tenants.
                    """,
                options: [
                    Audit.follow, Audit.actors, Audit.actions, Audit.subjects, Audit.start.option,
                    limit,
                ],
                examples: [
                    "rota audit list --subject etl/orders": "See who changed a job.",
                    "rota audit list -f -o jsonl": "Stream new entries as JSON lines.",
                ]
            ).handled(by: Audit.list),
        ]

    static let roles = Role.allCases.map(\.word)
    private static let tenant = Noun.tenant.argument("The tenant's name")
    private static let user = Noun.user.argument("The user's name")
    private static let userOptions: [Option] = [
        .text("role", "ROLE", "The role in this tenant", from: .choices(roles + ["none"])),
        Noun.app.option("Limit that role to the jobs named APP/…; none lifts the limit"),
        .text(
            "cluster-role",
            "ROLE",
            "The role in all tenants, and for managing nodes and masters",
            from: .choices(roles + ["none"])
        ),
        .text("mail", "ADDRESS", "The user's mail address"),
        .text("language", "CODE", "The console's language", from: .choices(["en", "zh", "none"])),
        .text("tz", "ZONE", "The console's time zone"),
    ]

    private static let tenants: [Verb] = [
        Command.list(
            "tenant",
            "List tenants with their quotas",
            examples: [Example("rota tenant list", "Compare each tenant's usage with its quotas.")]
        ).handled(by: Tenants.list),
        Command(
            "tenant show",
            "Show a tenant's quotas and defaults",
            arguments: [
                Noun.tenant.argument("The tenant's name; your own by default", count: .optional)
            ],
            examples: [Example("rota tenant show shop")]
        ).handled(by: Tenants.show),
        Command(
            "tenant set",
            "Create a tenant, or change its quotas and defaults",
            details: """
                The quotas are jobs, running (runs at once), starts and messages (in an hour), \
                log_bytes, \(objectQuotas), users and timers. \
                You can also set description, and these defaults for jobs: time_zone, owner, \
                keep.runs, timeout and the policies. KEY= without a value unsets that key.
                """,
            arguments: [
                tenant,
                Argument(
                    "KEY=VALUE",
                    "A quota or setting, and its value",
                    count: .any,
                    from: .names(of: CompletionResponder.tenantKeys)
                ),
            ],
            examples: [
                "rota tenant set shop jobs=100 running=50": "Allow 100 jobs, and 50 runs at once.",
                "rota tenant set shop time_zone=Asia/Shanghai":
                    "Set the default time zone for new jobs.",
            ]
        ).handled(by: Tenants.set),
        Command(
            "tenant rm",
            "Remove a tenant that has no "
                + "\(Tenants.plurals(of: .tenantPrimary, .namedInBody)) or users",
            details: """
                Also deletes the tenant's \(Tenants.plurals(of: .tenantSupporting)), messages and \
                settings. A new tenant with the same name sees none of the old one's data.
                """,
            arguments: [tenant],
            options: [confirmed],
            examples: [Example("rota tenant rm shop --yes")]
        ).handled(by: Tenants.remove),
    ]

    private static let users: [Verb] = [
        Command.list("user", "List users with their roles").handled(by: Users.list),
        Command(
            "user show",
            "Show a user's roles and preferences",
            arguments: [user],
            examples: [Example("rota user show ada")]
        ).handled(by: Users.show),
        Command(
            "user add",
            "Add a user, and print an invitation link",
            arguments: [Argument(user.name, "The new user's name")],
            options: userOptions,
            examples: [
                "rota user add ada --role operator": "An operator may start, kill and pause jobs."
            ]
        ).handled(by: Users.add),
        Command(
            "user set",
            "Change a user's roles or preferences",
            arguments: [user],
            options: userOptions + [Users.revokesTokens],
            examples: [
                "rota user set ada --tenant shop --role editor": "Grant a role in another tenant."
            ]
        ).handled(by: Users.set),
        Command(
            "user link",
            "Print a password reset link for a user",
            arguments: [user],
            examples: ["rota user link ada": "Reset a forgotten password."]
        ).handled(by: Users.link),
        Command(
            "user sessions",
            "List where a user is signed in",
            arguments: [user],
            examples: [Example("rota user sessions ada")]
        ).handled(by: Users.sessions),
        Command(
            "user sign-out",
            "End all sessions and personal tokens of a user",
            arguments: [user],
            examples: ["rota user sign-out ada": "For example, after a laptop is lost."]
        ).handled(by: Users.signOut),
        Command(
            "user rm",
            "Remove a user",
            arguments: [user],
            options: [
                Users.revokesTokens, confirmed,
            ],
            examples: [
                "rota user rm ada --yes":
                    "Remove the user and list their tokens, which keep working.",
                "rota user rm ada --revoke-tokens": "Also revoke the user's tokens.",
            ]
        ).handled(by: Users.remove),
    ]

    private static let tokens: [Verb] = [
        Command.list(
            "token",
            "List tokens, and when each was last used",
            options: [Tokens.isPersonal]
        ).handled(by: Tokens.list),
        Command(
            "token show",
            "Show what a token may do; never the token itself",
            arguments: [Tokens.id],
            examples: [Example("rota token show 5f0c0f1e9a3b")]
        ).handled(by: Tokens.show),
        tokenCreateCommand("create", "Create a token, and print it only once"),
        tokenCreateCommand("add", "The same as token create"),
        Command(
            "token rm",
            "Revoke a token",
            arguments: [Tokens.id],
            options: [Tokens.isPersonal, confirmed],
            examples: [Example("rota token rm 5f0c0f1e9a3b --yes")]
        ).handled(by: Tokens.remove),
    ]

    private static func tokenCreateCommand(_ verb: String, _ summary: String) -> Verb {
        Command(
            "token \(verb)",
            summary,
            arguments: [Tokens.name],
            options: [
                Tokens.nameOption, Tokens.role, Tokens.lifetime, Tokens.app, Tokens.isForCluster,
                Tokens.isPersonal.excluding("app", "cluster"),
            ],
            examples: [
                "rota token \(verb) ci --role editor --ttl 90d":
                    "Create a 90-day token for a CI pipeline."
            ]
        ).handled(by: Tokens.create)
    }
}
