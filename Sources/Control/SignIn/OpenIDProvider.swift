// Single sign-on: OpenID Connect's code flow, with PKCE.

package import CommandTable
internal import Documents
internal import HTTPClient
internal import MemberAPI
internal import Membership
internal import Operations
internal import Platform
internal import Sealing
internal import Vocabulary

/// A sign-in in progress, derived from a secret in the browser so that any master can complete it.
struct OpenIDFlow {
    var secret = Base64.urlText(SecureRandom.bytes(32))
    let callback: String

    var state: String { Self.hash("state " + secret) }
    var nonce: String { Self.hash("nonce " + secret) }
    var verifier: String { Self.hash("verifier " + secret) }

    /// SHA-256 in URL-safe Base64, as PKCE requires.
    ///
    /// - SeeAlso: RFC 7636, 4.2.
    static func hash(_ text: String) -> String { Base64.urlText(Hashing.sha256(Array(text.utf8))) }
}

/// An OpenID provider, with the roles granted to its groups.
///
/// - SeeAlso: OpenID Connect Core 1.0, 3.1; Discovery 1.0, 4.
package struct OpenIDProvider: Sendable {
    /// The tokens that the provider returned for one authorization code, not yet validated.
    struct Tokens {
        let flow: OpenIDFlow
        let idToken: String
        let accessToken: String
        let userInfoURL: String?
    }

    private let issuer: String
    private let clientID: String
    private var clientSecret: FileSetting<String>?
    private let scopes: String
    private let groupsClaim: String
    private var grants: [(group: String, role: Role, tenant: String, app: String?)] = []
    private let client = HTTPClient()
    private let proxy: ProxyChoice

    /// Reads the settings `oidc-…`; `nil` if they name no issuer.
    package init?(_ invocation: Invocation) throws {
        guard let issuer = invocation.text("oidc-issuer") else { return nil }
        guard issuer.isSecureURL else {
            throw MemberError("--oidc-issuer is \(issuer.quoted). Expected an https:// URL")
        }
        self.issuer = issuer
        proxy = try ProxySettings(invocation).choice
        clientID = invocation.text("oidc-client-id") ?? "rota"
        scopes = invocation.text("oidc-scopes") ?? "openid profile email"
        groupsClaim = invocation.text("oidc-groups-claim") ?? "groups"
        if let path = invocation.text("oidc-client-secret-file") {
            let secret = try TextFileDecoder.oneLine(try FileStore.read(path, limit: 4_096))
            clientSecret = FileSetting(secret, path: path)
        }
        for text in invocation.texts("oidc-role") {
            // GROUP=ROLE@TENANT[:APP], where the tenant `*` (the whole cluster) takes no app.
            let form = /(.+)=([a-z]+)@([^=@:]+)(?::([^=@:]+))?/
            guard let (_, group, word, tenant, app) = text.wholeMatch(of: form)?.output,
                let role = Role(word: String(word)),
                tenant == "*"
                    ? app == nil
                    : [tenant, app ?? tenant].allSatisfy({ ObjectKey.isValid(name: String($0)) })
            else {
                throw MemberError(
                    """
                    --oidc-role is \(text.quoted). Expected GROUP=ROLE@TENANT, such as \
                    ops=operator@shop, dev=editor@shop:billing or it=admin@*
                    """
                )
            }
            grants.append((String(group), role, String(tenant), app.map(String.init)))
        }
        guard !grants.isEmpty else {
            throw MemberError(
                """
                --oidc-issuer requires at least one role mapping. Add --oidc-role GROUP=ROLE@TENANT
                """
            )
        }
    }

    /// The provider URL that the browser is redirected to.
    func authorizationURL(for flow: OpenIDFlow) async throws -> String {
        let endpoint = try await discover().text("authorization_endpoint")
        let query = Self.form([
            "response_type": "code", "client_id": clientID, "redirect_uri": flow.callback,
            "scope": scopes, "state": flow.state, "nonce": flow.nonce,
            "code_challenge": OpenIDFlow.hash(flow.verifier), "code_challenge_method": "S256",
        ])
        return endpoint + (endpoint.contains("?") ? "&" : "?") + query
    }

    /// Exchanges an authorization `code` for tokens.
    func redeem(_ code: String, _ flow: OpenIDFlow) async throws -> Tokens {
        let endpoints = try await discover()
        var call = HTTPCall(method: "POST", url: endpoints.text("token_endpoint"))
        var fields = [
            "grant_type": "authorization_code", "code": code, "redirect_uri": flow.callback,
            "code_verifier": flow.verifier,
        ]
        call.headers = [("Content-Type", "application/x-www-form-urlencoded")]
        // Basic is the default (Discovery, section 3), and a request uses one method only.
        let methods = endpoints.texts("token_endpoint_auth_methods_supported")
        let acceptsBasic =
            methods.contains("client_secret_basic") || !methods.contains("client_secret_post")
        let clientSecret = clientSecret?.current()
        if let clientSecret, acceptsBasic {
            let pair = "\(PercentCoding.encode(clientID)):\(PercentCoding.encode(clientSecret))"
            call.headers.append(("Authorization", "Basic \(Base64.text(Array(pair.utf8)))"))
        } else {
            fields["client_id"] = clientID
            fields["client_secret"] = clientSecret
        }
        call.body = Array(Self.form(fields).utf8)
        let response = try await fetchJSON(call)
        return Tokens(
            flow: flow,
            idToken: response.text("id_token"),
            accessToken: response.text("access_token"),
            userInfoURL: endpoints["userinfo_endpoint"]?.string
        )
    }

    /// The user's claims from the ID token, completed from the UserInfo endpoint if necessary.
    func claims(by tokens: Tokens, at now: Instant) async throws -> Claims {
        let idToken = try payload(of: tokens.idToken, tokens.flow, at: now)
        var claims = Claims(idToken, groupsClaim: groupsClaim)
        guard claims.groups == nil || claims.isVerificationUnknown, let url = tokens.userInfoURL
        else {
            return claims
        }
        let call = HTTPCall(url: url, headers: [("Authorization", "Bearer \(tokens.accessToken)")])
        do {
            claims.add(userInfo: try await fetchJSON(call))
        } catch {
            // Only missing groups are fatal, since roles need them; the caller reports too many.
            if claims.groups == nil, !claims.hasTooManyGroups { throw error }
        }
        return claims
    }

    /// Parses an ID token and checks that it belongs to this sign-in.
    ///
    /// It came directly from the provider over TLS, which replaces the signature check (3.1.3.7).
    func payload(of token: String, _ flow: OpenIDFlow, at now: Instant) throws -> Value {
        let encoded = token.split(separator: ".").dropFirst().first
        let bytes = encoded.flatMap { Base64.bytes(urlText: $0) }
        let claims = JSON.parseIfValid(bytes ?? []) ?? [:]
        let audiences = Set(claims.texts("aud"))
        let parties = claims.texts("azp")
        // Additional audiences are accepted only if `azp` says that the token was issued to us.
        let isForUs = audiences == [clientID] || (audiences.contains(clientID) && !parties.isEmpty)
        let checks: KeyValuePairs = [
            "iss": claims.text("iss") == issuer, "aud": isForUs,
            "azp": parties.allSatisfy { $0 == clientID },
            "exp": Self.isInFuture(claims["exp"], of: now),
            "nonce": claims.text("nonce") == flow.nonce, "sub": !claims.text("sub").isEmpty,
        ]
        if let (name, _) = checks.first(where: { !$1 }) {
            throw Problems.signIn.idTokenWrong(name)
        }
        return claims
    }

    /// Whether `date`, in seconds that may have a fraction (RFC 7519, section 2), is yet to come.
    private static func isInFuture(_ date: Value?, of now: Instant) -> Bool {
        if let seconds = date?.fraction {
            return seconds * 1_000 > Double(now.unixMilliseconds)
        }
        return (date?.integer ?? 0) > now.unixSeconds
    }

    /// The person of `claims`, with the highest role that their groups have in each tenant.
    ///
    /// A role that is limited to an app counts only for somebody who has no other role there.
    func user(of claims: Claims) -> ProviderUser {
        var user = ProviderUser(subject: claims.subject, name: claims.userName)
        user.mail = claims.verifiedAddress
        user.unverifiedAddress = claims.unverifiedAddress
        let groups = Set(claims.groups ?? [])
        // The roles ascend, so that a higher one overwrites a lower one below.
        let own = grants.filter { groups.contains($0.group) }.sorted { $0.role < $1.role }
        for (_, role, tenant, app) in own {
            let hasWholeTenant = own.contains {
                $0.app == nil && ["*", tenant].contains($0.tenant)
            }
            if tenant == "*" {
                user.clusterRole = role
            } else if app == nil || !hasWholeTenant {
                (user.roles[tenant], user.apps[tenant]) = (role, app)
            }
        }
        return user
    }

    private func discover() async throws -> Value {
        let base = issuer.hasSuffix("/") ? issuer : issuer + "/"
        let document = try await fetchJSON(HTTPCall(url: base + ".well-known/openid-configuration"))
        guard document.text("issuer") == issuer else {
            throw Problems.signIn.issuerDiffers(document.text("issuer").escapingInvisibles)
        }
        return document
    }

    private func fetchJSON(_ call: HTTPCall) async throws -> Value {
        guard call.url.isSecureURL else {
            throw Problems.signIn.providerNotHTTPS(call.url.escapingInvisibles)
        }
        var call = call
        (call.timeout, call.redirectLimit, call.maximumResponse) = (.seconds(10), 0, 1 << 20)
        call.proxy = call.url.hasPrefix("http:") ? .none : proxy  // Only loopback is `http:`.
        let response: HTTPClientResponse
        do { response = try await client.send(call) } catch {
            throw Problems.signIn.providerUnreachable("\(error)")
        }
        let value = JSON.parseIfValid(response.body) ?? [:]
        guard response.status == 200 else {
            throw Problems.signIn.providerFailed(call.url, response.status, value.text("error"))
        }
        return value
    }

    private static func form(_ fields: [String: String]) -> String {
        fields.map { "\($0)=\(PercentCoding.encode($1))" }.sorted().joined(separator: "&")
    }
}
