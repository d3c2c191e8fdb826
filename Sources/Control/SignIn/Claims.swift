// A user's OpenID claims, in the various formats that providers use.

internal import Manifests
internal import Sealing
internal import Vocabulary

/// The claims of a checked ID token, and those of the UserInfo endpoint.
///
/// - SeeAlso: OpenID Connect Core 1.0, section 5.
struct Claims {
    /// A mail address, with the verification status from the same document.
    private struct Address {
        let text: String
        /// Whether the address is verified, or `nil` if the provider does not say.
        let isVerified: Bool?

        init?(in document: Value) {
            guard let text = document["email"]?.string else { return nil }
            self.text = text
            // Entra ID has a claim of its own for this.
            isVerified = document.flag("email_verified") ?? document.flag("xms_edov")
        }
    }

    private var members: Value
    private var address: Address?
    /// The name of the claim that lists the groups, or a path to it.
    let groupsClaim: String

    init(_ idToken: Value, groupsClaim: String) {
        members = idToken
        address = Address(in: idToken)
        self.groupsClaim = groupsClaim
    }

    /// Fills in claims that the ID token lacks, unless `userInfo` has another subject (5.3.2).
    mutating func add(userInfo: Value) {
        guard userInfo["sub"] == members["sub"] else { return }
        members = userInfo.with(members.object ?? [:])  // The ID token's claims win.
        if address?.isVerified == nil { address = Address(in: userInfo) ?? address }
    }

    /// Issuer and subject, as accounts store them.
    var subject: String { "\(members.text("iss")) \(members.text("sub"))" }

    /// The names of all claims received.
    var names: [String] { (members.object ?? [:]).keys.sorted() }

    // MARK: The address and the name

    var verifiedAddress: String? { address?.isVerified == true ? address?.text : nil }

    /// The address in lower case, if the provider says that it has not verified it.
    var unverifiedAddress: String? {
        address?.isVerified == false ? address?.text.lowercased() : nil
    }

    /// Whether there is an address whose verification status is unknown.
    var isVerificationUnknown: Bool { address != nil && address?.isVerified == nil }

    /// A valid name for a new account.
    var userName: String {
        let offered = [
            members.text("preferred_username"), verifiedAddress ?? "", members.text("sub"),
        ]
        // Lowercasing non-ASCII names could merge two of them: the Kelvin sign becomes a k.
        let ascii = offered.filter { $0.unicodeScalars.allSatisfy(\.isASCII) }
        let names = ascii.map { $0.lowercased() }
        // Some providers repeat the address as the name.
        return names.first { User.isValid(name: $0) && $0 != unverifiedAddress }
            ?? Hashing.digest(Array(subject.utf8)).description
    }

    // MARK: Groups

    /// The user's groups, or `nil` if the claim is missing.
    ///
    /// If ``groupsClaim`` is `email`, the user's only group is their mail address, provided that it
    /// is verified. An address known to be unverified never counts as a group.
    var groups: [String]? {
        if groupsClaim == "email" {
            // If the verification status is unknown, the claim counts as missing.
            return address?.isVerified == nil ? nil : verifiedAddress.map { [$0] } ?? []
        }
        guard let claim = Self.claim(at: groupsClaim[...], in: members) else { return nil }
        return (claim.array ?? [claim]).compactMap(\.string).filter {
            $0.lowercased() != unverifiedAddress
        }
    }

    /// Whether the provider has left the groups out and only says where they are (5.6.2).
    ///
    /// Entra ID does so beyond 200 groups.
    var hasTooManyGroups: Bool {
        let refersElsewhere = members["_claim_names"]?[groupsClaim] != nil
        let hasOnlyFlag = groupsClaim == "groups" && members["hasgroups"] == true
        return groups == nil && (refersElsewhere || hasOnlyFlag)
    }

    /// The claim at a path such as `realm_access.roles`; a name may contain dots, as URLs do.
    private static func claim(at path: Substring, in document: Value) -> Value? {
        if let whole = document[String(path)] { return whole }
        for dot in path.indices where path[dot] == "." {
            guard let inner = document[String(path[..<dot])] else { continue }
            if let found = claim(at: path[dot...].dropFirst(), in: inner) { return found }
        }
        return nil
    }
}

extension Value {
    /// The claim `name` as a Boolean, even if it is sent as a string, as Cognito and Apple do.
    fileprivate func flag(_ name: String) -> Bool? {
        self[name]?.bool ?? Bool(text(name).lowercased())
    }
}
