// Removes credentials from URLs for display.

extension String {
    /// This URL without the `user:password@` before its host.
    package var withoutCredentials: String {
        guard let slashes = firstRange(of: "://") else { return self }
        let authority = self[slashes.upperBound...].prefix { $0 != "/" }
        guard let at = authority.lastIndex(of: "@") else { return self }
        return String(self[..<slashes.upperBound] + self[index(after: at)...])
    }
}
