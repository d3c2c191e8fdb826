// Gzip compression of long text responses for clients that accept it.

internal import CZlib

extension HTTPResponse {
    /// The smallest body to compress; shorter ones already fit in a packet or two.
    private static let minCompressedSize = 1_400
    /// The size limit for compression, which keeps lengths within zlib's integer type.
    private static let maxCompressedSize = 1 << 30

    /// Returns this response, compressed with `gzip` if `request` accepts that.
    ///
    /// Streams are not compressed, since live output must not wait for a full block.
    func compressed(for request: HTTPRequest) -> Self {
        guard case .bytes(let bytes) = body,
            (Self.minCompressedSize..<Self.maxCompressedSize).contains(bytes.count),
            headers.contains(where: Self.isText)
        else { return self }
        var response = self
        response.headers.append((name: "Vary", value: "Accept-Encoding"))
        guard Self.acceptsGzip(request), let compressed = Self.gzip(bytes) else { return response }
        response.body = .bytes(compressed)
        response.headers.append((name: "Content-Encoding", value: "gzip"))
        // The bytes have changed, so the ETag can only be weak (RFC 9110, 8.8.1).
        response.headers = response.headers.map { name, value in
            name == "ETag" && !value.hasPrefix("W/") ? (name, "W/\(value)") : (name, value)
        }
        return response
    }

    private static func isText(_ header: (name: String, value: String)) -> Bool {
        guard header.name.lowercased() == "content-type" else { return false }
        return header.value.contains("json") || header.value.hasPrefix("text/")
    }

    /// - SeeAlso: RFC 9110, section 12.5.3.
    private static func acceptsGzip(_ request: HTTPRequest) -> Bool {
        (request.header("accept-encoding") ?? "").lowercased().split(separator: ",").contains {
            let parts = $0.filter { !$0.isWhitespace }.split(separator: ";")
            let isRefused = parts.dropFirst().contains {
                $0.hasPrefix("q=0") && Double($0.dropFirst(2)) == 0
            }
            return parts.first == "gzip" && !isRefused
        }
    }

    /// Compresses `bytes`, or returns `nil` if the result would not be shorter.
    private static func gzip(_ bytes: [UInt8]) -> [UInt8]? {
        let compressed = unsafe [UInt8](unsafeUninitializedCapacity: bytes.count) { buffer, count in
            count = unsafe czlib_gzip(bytes, bytes.count, buffer.baseAddress, buffer.count)
        }
        return compressed.isEmpty ? nil : compressed
    }
}
