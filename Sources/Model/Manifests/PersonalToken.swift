package import Sealing
internal import Vocabulary

/// A token that acts as a user: an access token, `~`, and the user whose account has its digest.
package struct PersonalToken: Sendable {
    package let user: String
    private let secret: AccessToken

    package init(_ secret: AccessToken, of user: String) {
        (self.secret, self.user) = (secret, user)
    }

    /// Returns `nil` for any other text, such as the token of a service.
    package init?(_ text: String) {
        let parts = text.split(separator: "~", omittingEmptySubsequences: false).map(String.init)
        guard parts.count == 2, let secret = AccessToken(parts[0]), User.isValid(name: parts[1])
        else { return nil }
        self.init(secret, of: parts[1])
    }

    package var text: String { "\(secret.text)~\(user)" }

    /// The digest, which is the only part that is stored.
    package var id: String { secret.digest.description }
}
