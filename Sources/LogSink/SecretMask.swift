// Detection and masking of secrets in a task's output.

/// A set of secrets, compiled so that one pass over any number of bytes finds them all.
///
/// It is the automaton of Aho and Corasick, "Efficient string matching" (1975): the cost per byte
/// does not depend on how many secrets there are or how they overlap. Nearly all positions have two
/// bytes that start no secret, and cost a nanosecond each. Memory: 24 bytes per byte of secret.
package struct SecretMask: Sendable {
    package static let minLength = 4
    package static let maxLength = 4_096
    /// The maximum total size of the secrets in one mask; the caller must enforce it.
    package static let byteLimit = 1 << 20

    /// Why a run with these `secrets` is not started; `nil` if they can be masked.
    package static func refusal(of secrets: some Sequence<String>) -> String? {
        let size = secrets.reduce(0) { $0 + $1.utf8.count }
        guard size > byteLimit else { return nil }
        return """
            its secrets total \(size) bytes, but at most \(byteLimit) bytes can be masked in its \
            log. Use fewer or shorter secrets
            """
    }

    /// The text that replaces a secret.
    static let cover = Array("***".utf8)

    private struct Node {
        var byte: UInt8 = 0
        var firstChild: Int32 = 0
        var nextSibling: Int32 = 0
        /// The node of the longest proper suffix that begins a secret.
        var fallback: Int32 = 0
        /// The length in bytes of the path from the root.
        var depth: Int32 = 0
        /// The length of the longest secret that ends here; 0: none.
        var matchLength: Int32 = 0
    }

    /// The trie of all secrets; index 0 is the root, and as a child or sibling it means none.
    private var nodes = [Node()]
    /// One bit for each of the 65,536 byte pairs, set if a secret begins with that pair.
    private var beginnings: [UInt64] = []

    package static let none = SecretMask([])

    /// Masks each line of a secret separately, in pieces if it is longer than ``maxLength``.
    ///
    /// Lines shorter than ``minLength`` are ignored, since they would mask much of a log.
    package init(_ secrets: [[UInt8]]) {
        let lines = secrets.flatMap { $0.split { $0 == LogLine.newline || $0 == 0x0D } }
        let distinct = Set(lines.filter { $0.count >= Self.minLength }.flatMap(Self.pieces))
        guard !distinct.isEmpty else { return }
        beginnings = [UInt64](repeating: 0, count: 1_024)
        for secret in distinct {
            insert(secret)
            let pair = Int(secret[0]) << 8 | Int(secret[1])
            beginnings[pair >> 6] |= 1 << UInt64(pair & 63)
        }
        computeFallbacks()
    }

    package var isEmpty: Bool { nodes.count == 1 }

    /// Splits `line` into pieces that cover all of it; the last is made long enough to be masked.
    private static func pieces(of line: ArraySlice<UInt8>) -> [[UInt8]] {
        stride(from: 0, to: line.count, by: maxLength).map { start in
            let rest = line.dropFirst(start)
            return Array(rest.count < minLength ? line.suffix(minLength) : rest.prefix(maxLength))
        }
    }

    private mutating func insert(_ secret: [UInt8]) {
        var node: Int32 = 0
        for byte in secret {
            if let child = child(of: node, byte) {
                node = child
                continue
            }
            let number = Int32(nodes.count)
            let parent = nodes[Int(node)]
            nodes.append(Node(byte: byte, nextSibling: parent.firstChild, depth: parent.depth + 1))
            nodes[Int(node)].firstChild = number
            node = number
        }
        nodes[Int(node)].matchLength = Int32(secret.count)
    }

    /// Computes each node's fallback, breadth first.
    private mutating func computeFallbacks() {
        var queue: [Int32] = [0]
        var next = 0
        while next < queue.count {
            let node = queue[next]
            next += 1
            var child = nodes[Int(node)].firstChild
            while child != 0 {
                queue.append(child)
                let parentFallback = nodes[Int(node)].fallback
                let fallback = node == 0 ? 0 : step(parentFallback, nodes[Int(child)].byte)
                nodes[Int(child)].fallback = fallback
                if nodes[Int(child)].matchLength == 0 {
                    nodes[Int(child)].matchLength = nodes[Int(fallback)].matchLength
                }
                child = nodes[Int(child)].nextSibling
            }
        }
    }

    private func child(of node: Int32, _ byte: UInt8) -> Int32? {
        var child = nodes[Int(node)].firstChild
        while child != 0 {
            if nodes[Int(child)].byte == byte { return child }
            child = nodes[Int(child)].nextSibling
        }
        return nil
    }

    // MARK: For filters

    /// Returns the automaton's next node after reading `byte` at `node`.
    func step(_ node: Int32, _ byte: UInt8) -> Int32 {
        var node = node
        while true {
            if let child = child(of: node, byte) { return child }
            if node == 0 { return 0 }
            node = nodes[Int(node)].fallback
        }
    }

    /// How many of the last bytes may be the beginning of a secret.
    func depth(of node: Int32) -> Int { Int(nodes[Int(node)].depth) }
    /// How many of the last bytes are a secret; 0: none.
    func matchLength(at node: Int32) -> Int { Int(nodes[Int(node)].matchLength) }

    /// The first index from `start` where a secret may begin; the last index always qualifies.
    func nextBeginning(in bytes: [UInt8], from start: Int) -> Int {
        unsafe bytes.withUnsafeBytes { bytes in
            unsafe beginnings.withUnsafeBufferPointer { beginnings in
                var position = start
                let last = bytes.count - 1
                while position < last {
                    let pair = unsafe Int(bytes[position]) << 8 | Int(bytes[position + 1])
                    if unsafe beginnings[pair >> 6] >> UInt64(pair & 63) & 1 != 0 { break }
                    position += 1
                }
                return position
            }
        }
    }
}

/// Replaces secrets in a stream of bytes with `***`, however the stream is split up.
///
/// Overlapping secrets are masked as one. Bytes that may begin a secret are held back, at most
/// ``SecretMask/maxLength`` of them and never beyond the end of a line.
package struct SecretFilter: Sendable {
    private let mask: SecretMask
    private var node: Int32 = 0
    /// The bytes not yet emitted, including all that may begin a secret.
    private var held: [UInt8] = []
    /// The number of leading held bytes that an already emitted `***` covers.
    private var covered = 0
    /// The ranges of secrets among the held bytes after the covered ones.
    private var matches: [Range<Int>] = []

    package init(_ mask: SecretMask) {
        self.mask = mask
    }

    /// Filters the next bytes of the stream; returns the output that is safe to emit.
    package mutating func redact(_ bytes: [UInt8]) -> [UInt8] {
        guard !mask.isEmpty else { return bytes }
        var output: [UInt8] = []
        output.reserveCapacity(bytes.count + held.count)
        var position = 0
        while position < bytes.count {
            if node == 0 {
                release(into: &output, keeping: 0)  // No secret is in progress at the root.
                let next = mask.nextBeginning(in: bytes, from: position)
                output += bytes[position..<next]
                position = next
            }
            let byte = bytes[position]
            position += 1
            held.append(byte)
            node = mask.step(node, byte)
            let length = mask.matchLength(at: node)
            if length > 0 { recordMatch(held.count - length..<held.count) }
        }
        release(into: &output, keeping: mask.depth(of: node))
        return output
    }

    /// Returns the remaining output at the end of the stream.
    package mutating func end() -> [UInt8] {
        var output: [UInt8] = []
        release(into: &output, keeping: 0)
        node = 0
        return output
    }

    private mutating func recordMatch(_ found: Range<Int>) {
        var found = found
        while let last = matches.last, last.upperBound > found.lowerBound {
            found = min(last.lowerBound, found.lowerBound)..<found.upperBound
            matches.removeLast()
        }
        // A match that overlaps the `***` already emitted only extends what that covers.
        if found.lowerBound < covered {
            covered = found.upperBound
        } else {
            matches.append(found)
        }
    }

    /// Emits all but the last `count` held bytes, with secrets masked.
    private mutating func release(into output: inout [UInt8], keeping count: Int) {
        let end = held.count - count
        guard end > 0 else { return }
        var position = min(covered, end)
        var coveredNow = max(0, covered - end)  // Counted from `end`, as is `laterMatches`.
        var laterMatches: [Range<Int>] = []
        for match in matches {
            guard match.lowerBound < end else {
                laterMatches.append(match.lowerBound - end..<match.upperBound - end)
                continue
            }
            output += held[position..<match.lowerBound]
            output += SecretMask.cover
            position = min(match.upperBound, end)
            coveredNow = max(coveredNow, match.upperBound - end)
        }
        output += held[position..<end]
        held.removeFirst(end)
        covered = coveredNow
        matches = laterMatches
    }
}
