// Checksums of the job list, for comparing two replicas or a replica with its disk.

internal import Sealing
package import Vocabulary

/// The row count and digest sum (modulo 2^128) of a bucket, the rows whose keys hash to one index.
///
/// Unlike XOR, a sum does not cancel out a duplicated row. Unlike a digest of all rows, it can be
/// updated incrementally as rows are added and removed.
package struct BucketSum: Equatable, Sendable {
    package var count: Int64 = 0
    package var sum: UInt128 = 0

    mutating func add(_ digest: Digest) {
        count &+= 1
        sum &+= digest.number
    }

    mutating func remove(_ digest: Digest) {
        count &-= 1
        sum &-= digest.number
    }
}

/// The checksums of all buckets of one replica.
///
/// Tombstones are excluded, because members drop them at different times.
package struct BucketSums: Equatable, Sendable {
    package static let count = 4_096

    package private(set) var buckets = Array(repeating: BucketSum(), count: Self.count)

    package init() {}

    package subscript(bucket: Int) -> BucketSum {
        get { buckets[bucket] }
        set { buckets[bucket] = newValue }
    }

    /// A digest of all buckets, which is equal for replicas with the same rows.
    ///
    /// - Complexity: O(``count``), about 0.1 ms.
    package var root: Digest { Hashing.digest(bytes) }

    /// 24 bytes for each bucket: its count, then its sum.
    package var bytes: [UInt8] {
        var writer = ByteWriter(capacity: Self.count * 24)
        for bucket in buckets {
            writer.put(fixed: UInt64(bitPattern: bucket.count))
            writer.put(fixed: UInt64(truncatingIfNeeded: bucket.sum >> 64))
            writer.put(fixed: UInt64(truncatingIfNeeded: bucket.sum))
        }
        return writer.bytes
    }

    /// Decodes the format of ``bytes``; returns `nil` if the length is wrong.
    package init?(bytes: [UInt8]) {
        var reader = ByteReader(bytes)
        let found = ifValid {
            try reader.items(Self.count) {
                try BucketSum(count: Int64(bitPattern: $0.fixed()), sum: $0.digest().number)
            }
        }
        guard let found, reader.isAtEnd else { return nil }
        buckets = found
    }

    /// The buckets in which two copies differ, in order.
    package func differences(from other: BucketSums) -> [Int] {
        buckets.indices.filter { buckets[$0] != other.buckets[$0] }
    }

    static func bucket(of key: ObjectKey) -> Int {
        var hash = FowlerNollVo()
        hash.add(key.tenant.utf8)
        hash.add(key.kind.rawValue.utf8)
        hash.add(key.name.utf8)
        return hash.bucket
    }

    static func bucket(of row: RawRow, in bytes: [UInt8]) -> Int {
        var hash = FowlerNollVo()
        for field in [row.tenant, row.kind, row.name] { hash.add(bytes[field]) }
        return hash.bucket
    }
}

/// The 64-bit FNV-1a hash of a key's fields.
private struct FowlerNollVo {
    var state: UInt64 = 0xCBF2_9CE4_8422_2325

    mutating func add(_ bytes: some Sequence<UInt8>) {
        for byte in bytes { state = (state ^ UInt64(byte)) &* 0x100_0000_01B3 }
        // 0xFF never occurs in UTF-8, so it distinguishes "a" and "bc" from "ab" and "c".
        state = (state ^ 0xFF) &* 0x100_0000_01B3
    }

    var bucket: Int { Int(SeededGenerator.mixed(state) % UInt64(BucketSums.count)) }
}

extension Digest {
    fileprivate var number: UInt128 { UInt128(high) << 64 | UInt128(low) }
}
