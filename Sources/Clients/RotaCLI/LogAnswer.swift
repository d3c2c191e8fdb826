// One page of a log, as a member has answered it.

internal import Platform
internal import Vocabulary

/// Objects, one a line; one that has a size in `n` is followed by so many printed bytes.
struct LogAnswer: Sendable {
    private(set) var parts: [(value: Value, bytes: ArraySlice<UInt8>)] = []
    private let size: Int

    /// Whether most of it is what the run printed, rather than words about that.
    var isDense: Bool { 2 * parts.reduce(0) { $0 + $1.bytes.count } > size }

    init(_ body: [UInt8]) {
        size = body.count
        var place = 0
        while place < body.count {
            let end = body.firstIndex(of: 0x0A, in: place..<body.count) ?? body.count
            let value = Wire.value(Array(body[place..<end])) ?? .null
            let (start, size) = (min(end + 1, body.count), value.count("n") ?? 0)
            guard (0...body.count - start).contains(size) else { return }
            parts.append((value, body[start..<start + size]))
            place = start + size
        }
    }

    /// Where to read on, and where the log ends; `nil` if the answer was cut.
    var foot: (next: Int64, end: Int64)? {
        guard let last = parts.last(where: { $0.value["next"] != nil })?.value,
            let next = last["next"]?.integer, let end = last["end"]?.integer
        else { return nil }
        return (next, end)
    }
}
