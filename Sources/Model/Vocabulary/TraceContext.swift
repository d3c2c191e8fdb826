// A run's position in a distributed trace.

/// The ids of one span.
///
/// - SeeAlso: W3C Trace Context, section 3.2.
package struct TraceContext: Hashable, Sendable {
    /// The names of the HTTP header and the environment variable that carry the context.
    package static let header = "traceparent"
    package static let variable = "TRACEPARENT"

    package let trace: Digest
    package let span: UInt64

    package init(trace: Digest, span: UInt64) {
        self.trace = trace
        self.span = span
    }

    /// Parses the known fields of any version of `traceparent`; `nil` if the standard ignores it.
    package init?(traceparent text: String) {
        // The known fields take 55 characters. Only versions above 00 may have a dash next.
        let parts = text.prefix(56).split(separator: "-", omittingEmptySubsequences: false)
        guard parts.prefix(4).map(\.utf8.count) == [2, 32, 16, 2],
            parts.joined().allSatisfy({ "0123456789abcdef".contains($0) }),
            parts[0] != "ff", parts[0] != "00" || parts.count == 4,
            let trace = Digest(String(parts[1])), trace != .zero,
            let span = UInt64(parts[2], radix: 16), span != 0
        else { return nil }
        self.init(trace: trace, span: span)
    }

    /// 32 hexadecimal digits.
    package var traceID: String { trace.description }
    /// 16 hexadecimal digits.
    package var spanID: String {
        String(Substring(Digest(high: span, low: 0).description.utf8.prefix(16)))
    }
    /// The value for the `traceparent` header, with the sampled flag set.
    package var traceparent: String {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(55)
        bytes += "00-".utf8
        bytes.append(hexadecimal: trace.high)
        bytes.append(hexadecimal: trace.low)
        bytes += "-".utf8
        bytes.append(hexadecimal: span)
        bytes += "-01".utf8
        return String(decoding: bytes, as: UTF8.self)
    }
}

/// What led to the run of a follower, a job that runs after others; it is stored with the run so
/// that later edits do not change its trace.
package struct ChainOrigin: Equatable, Sendable {
    /// The first job of its chain.
    package let first: UID
    /// The last run that the follower waited for; `nil` if all upstream jobs were skipped.
    package let run: RunID?

    package init(first: UID, run: RunID?) {
        self.first = first
        self.run = run
    }
}
