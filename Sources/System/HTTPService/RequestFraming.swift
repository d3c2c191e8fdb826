/// Detects ambiguous framing: headers that a proxy and a server could interpret differently.
enum RequestFraming {
    /// Describes what is wrong with the headers and what to send instead; `nil` if they are valid.
    ///
    /// - SeeAlso: RFC 9112, sections 3.2, 6.1 and 6.3; RFC 9110, section 8.6.
    static func validationError(
        in headers: [(name: String, value: String)],
        version: String
    ) -> String? {
        func values(_ name: String) -> [String] {
            headers.filter { $0.name == name }.map(\.value)
        }
        let hosts = values("host").count
        if hosts > 1 { return "There are \(hosts) Host headers; send one." }
        if hosts == 0, version == "HTTP/1.1" {
            return "There is no Host header; HTTP/1.1 requires one."
        }
        let lengths = Set(values("content-length"))
        if lengths.count > 1 { return "Content-Length has conflicting values; send it once." }
        if !lengths.isEmpty, !values("transfer-encoding").isEmpty {
            return "There are both Content-Length and Transfer-Encoding; send one of them."
        }
        return nil
    }
}
