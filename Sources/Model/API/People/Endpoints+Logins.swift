// The endpoints with which people get tokens of their own.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let beginLogin = Endpoint<Nothing, Nothing, LoginRequest, LoginView>(
        method: .post,
        "/v1/logins",
        "Asks for a personal token, which a user then approves in a browser",
        statuses: [201]
    )
    package static let checkLogin = Endpoint<Nothing, Nothing, LoginProof, LoginStateView>(
        method: .post,
        "/v1/logins:check",
        "Returns the personal token once a user has approved it"
    )
    package static let createPersonalToken = Endpoint<
        Nothing, Nothing, PersonalTokenRequest, SessionView
    >(
        method: .post,
        "/v1/whoami/tokens",
        "Creates a token that acts as the calling user, and whose value is shown only once",
        statuses: [201]
    )
}

/// A request for a personal token by somebody who is not signed in.
package struct LoginRequest: PayloadStruct {
    package var name = ""

    package static let table = FieldTable<Self>([
        .defaulted(
            "name",
            \.name,
            "A name for the token, which the user is shown.",
            as: "ada@laptop"
        )
    ])
}

/// What identifies a login, and proves that the caller has begun it.
package struct LoginProof: PayloadStruct {
    package var code = ""
    package var secret = ""

    package static let table = FieldTable<Self>([
        .always("code", \.code, "The code that the user approves; it works once.", as: "BCDF-GHJK"),
        .always(
            "secret",
            \.secret,
            "Proves who has begun the login; show it to nobody.",
            as: "SECRET"
        ),
    ])
}

/// A login that waits for a user's approval.
package struct LoginView: PayloadStruct {
    package var proof = LoginProof()
    package var link = ""
    package var expires = Instant.epoch

    package static let table = FieldTable<Self>(
        .fields(of: \.proof),
        [
            .always(
                "link",
                \.link,
                "The page on which a user approves it.",
                as: "https://rota.example.org/device?code=BCDF-GHJK"
            ),
            .always("expires", \.expires, "When the code expires."),
        ]
    )
}

/// Whether a login has been approved.
package struct LoginStateView: PayloadStruct {
    package var token: String?

    package static let table = FieldTable<Self>([
        .always(
            "token",
            \.token,
            "The personal token; null until it is approved.",
            as: "rota_TOKEN~ada"
        )
    ])
}

/// A request by a user for another personal token.
package struct PersonalTokenRequest: PayloadStruct {
    package var name = ""
    package var role: OpenEnum<Role>?
    package var lifetime: Duration?

    package static let table = FieldTable<Self>([
        .defaulted(
            "name",
            \.name,
            "What the token is for.",
            as: "reports",
            format: .text(bytes: 200)
        ),
        .optional(
            "role",
            \.role,
            "The highest role that it has; it never has more than its user.",
            format: OpenEnum.format(among: Role.allCases, advice: Role.choicesText)
        ),
        .optional(
            "ttl",
            \.lifetime,
            "How long it is valid; at most as long as the caller's session or token.",
            as: "1d",
            format: Duration.tokenLifetimeFormat
        ),
    ])
}
