internal import Foundation
internal import Synchronization

/// The file that `ROTA_TOKEN_FILE` names, whose token may be replaced while the worker runs.
final class TokenFile: Sendable {
    private let path: String
    private let latest = Mutex("")

    init(path: String) { self.path = path }

    /// Reads the token, falling back to the last one read while the file is missing or empty.
    func read() -> (token: String, error: String?) {
        latest.withLock { latest in
            do {
                let text = try String(contentsOfFile: path, encoding: .utf8)
                let token = text.trimmingCharacters(in: .whitespacesAndNewlines)
                if !token.isEmpty { latest = token }
                return (latest, nil)
            } catch {
                return (
                    latest, "cannot read ROTA_TOKEN_FILE \(path): \(error.localizedDescription)"
                )
            }
        }
    }
}
