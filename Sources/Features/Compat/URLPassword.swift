internal import Imports
internal import Manifests
internal import Vocabulary

/// Splits `user:password@` off a URL, so that the password is stored as a secret, not in the job.
struct URLPassword {
    /// The URL without user and password.
    let bare: String
    /// The URL with its password masked, as it is returned to clients.
    let masked: String
    private let user: String
    /// The password, or `nil` if the client sent the mask, which leaves the secret unchanged.
    let text: String?

    /// `nil` if `text` has no password.
    init?(in text: String?) {
        var url = ForeignURL(text ?? "")
        guard let info = url.userInfo, let colon = info.firstIndex(of: ":") else { return nil }
        url.userInfo = nil
        user = PercentCoding.decode(info[..<colon])
        let written = info[colon...].dropFirst()
        self.text = written == ForeignURL.mask ? nil : PercentCoding.decode(written)
        bare = url.text
        url.userInfo = "\(info[...colon])\(ForeignURL.mask)"
        masked = url.text
    }

    /// Adds the credentials to `spec`, whose URL is ``bare``.
    func completing(_ spec: Value) -> Value {
        let credentials: Value = [
            "user": .escapingBraces(user), "password": .string(URLSecret.template),
        ]
        return spec.setting(["http", "credentials"], to: credentials)
    }
}
