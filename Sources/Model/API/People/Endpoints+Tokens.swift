// The endpoints with which admins manage tokens.

package import Fields
package import Manifests
package import Vocabulary

extension Endpoints {
    package static let tokens = GetEndpoint<Nothing, PageQuery, TokenListing>(
        "/v1/tokens",
        "Lists tokens, without their secret values",
        headers: [onlyTenantHeader]
    )
    package static let createToken = Endpoint<Nothing, Nothing, TokenRequest, TokenView>(
        method: .post,
        "/v1/tokens",
        "Creates a token, whose value is shown only once",
        statuses: [201]
    )
    package static let removeToken = Endpoint<String, Nothing, Nothing, DeletedView>(
        method: .delete,
        "/v1/tokens/{id}",
        "Revokes a token",
        headers: [onlyTenantHeader]
    )
}

package typealias TokenListing = Listing<TokenView, Nothing>

/// An API token; its name, tenant and role are `nil` if this release cannot read the stored token.
package struct TokenView: PayloadStruct {
    /// When and from where a token was used; the store keeps it in this form.
    package struct Use: PayloadStruct {
        package var time = Instant.epoch
        package var address = ""

        package init() {}

        package init(at time: Instant, from address: String) {
            self.time = time
            self.address = address
        }

        package static let table = FieldTable<Self>([
            .always("at", \.time, "When the token was used."),
            .always("address", \.address, "The client's address.", as: "192.0.2.7"),
        ])
    }

    package var kind = ObjectKind.token.rawValue
    package var id = ""
    package var name: String?
    package var tenant: String?
    package var role: OpenEnum<Role>?
    package var app: String?
    package var expires: Instant?
    package var created = Instant.epoch
    package var author = ""
    package var lastUse: Use?
    package var text: String?

    package init() {}

    package init(_ record: ObjectRecord) {
        let scope = TokenScope(record)
        id = TokenScope.id(of: record.key.name)
        name = scope?.name
        tenant = scope?.tenant
        role = scope.map { OpenEnum($0.role) }
        app = scope?.app
        expires = scope?.expires
        created = record.createdAt
        author = record.author
    }

    package static let table = FieldTable<Self>([
        .always("kind", \.kind, "Always `token`.", as: "token"),
        .always("id", \.id, "The token's id, used to revoke it.", as: "7d1e40b9c2a5"),
        .always("name", \.name, "A name for the token's owner or purpose.", as: "deploys"),
        .always("tenant", \.tenant, "The token's tenant, or `*` for all.", as: "shop"),
        .always("role", \.role, "The token's role."),
        .always("app", \.app, "The application that the token is limited to.", as: "billing"),
        .always("expires", \.expires, "When the token expires."),
        .always("created", \.created, "When the token was created."),
        .always("created_by", \.author, "The user who created the token.", as: "ada"),
        .always("last_used", \.lastUse, "The token's last recorded use."),
        .optional(
            "token",
            \.text,
            "The token's secret value; returned only when it is created.",
            as: "rota_TOKEN"
        ),
    ])
}

package struct TokenRequest: PayloadStruct {
    package var name = ""
    package var tenant: String?
    /// The token's role; `nil` means reader.
    package var role: OpenEnum<Role>?
    package var app: String?
    package var lifetime: Duration?

    /// Returns the requested scope, in `tenant` unless the request names one.
    ///
    /// - Throws: A problem if such a token cannot belong to `tenant`.
    package func scope(in tenant: String, at now: Instant) throws(Problem) -> TokenScope {
        var whole = self
        whole.tenant = self.tenant ?? tenant
        // Validates the request again, now that its tenant is known.
        _ = try Self(checking: whole.value)
        var scope = TokenScope(
            name: name,
            tenant: whole.tenant ?? tenant,
            role: role?.known ?? .reader
        )
        scope.app = app
        scope.expires = lifetime.map(now.advanced)
        return scope
    }

    package static let table = FieldTable<Self>([
        Field.defaulted(
            "name",
            \.name,
            "A name for the token's owner or purpose.",
            as: "deploys",
            format: .text(bytes: StoredBodyCheck.tokenNameBytes)
        )
        .checked(checkName),
        .optional(
            "tenant",
            \.tenant,
            "The token's tenant, or `*` for all.",
            as: "shop",
            format: shortText
        ),
        .optional(
            "role",
            \.role,
            "The token's role; `reader` by default.",
            format: OpenEnum.format(among: Role.tokenRoles, advice: Role.choicesText)
        ),
        Field.optional(
            "app",
            \.app,
            "The application that the token is limited to: its workers for a worker token, "
                + "otherwise the jobs named `APP` or `APP/…`.",
            as: "billing",
            format: shortText
        )
        .checked(checkScope),
        .optional(
            "ttl",
            \.lifetime,
            "How long the token is valid.",
            as: "90d",
            format: Duration.tokenLifetimeFormat
        ),
    ])

    private static let shortText = Format.text(bytes: 127)

    private static func checkName(_ request: Self, _ members: MappingMembers<Self>) {
        guard request.name.isEmpty || request.name != request.name.sanitized else { return }
        members.report(\.name, Reasons.requests.tokenNameInvalid())
    }

    private static func checkScope(_ request: Self, _ members: MappingMembers<Self>) {
        let isWorker = request.role?.known == .worker
        if isWorker, request.app == nil || request.tenant == "*" {
            members.report(\.app, Reasons.requests.workerTokenNeedsApp())
        }
        // A backup token must cover all tenants; a missing tenant is checked by `scope(in:at:)`.
        let isLimited = request.app != nil || !request.tenant.isNil(or: "*")
        if request.role?.known == .backup, isLimited {
            members.report(\.role, Reasons.requests.backupTokenNeedsCluster())
        }
        func check(_ name: String?, at path: PartialKeyPath<Self>) {
            guard let name, !ObjectKey.isValid(name: name) else { return }
            members.location(of: path).reportInvalid(.string(name), write: "a-z, 0-9 and . _ / -")
        }
        // Only a worker token's app may have capital letters.
        check(isWorker ? request.app?.lowercased() : request.app, at: \.app)
        check(request.tenant == "*" ? nil : request.tenant, at: \.tenant)
    }
}
