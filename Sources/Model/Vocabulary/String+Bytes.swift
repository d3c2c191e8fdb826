// Comparison of strings by their UTF-8 bytes, without Unicode normalization.
//
// Reading a string's buffer is several times as fast as iterating over its `utf8` view.

extension String {
    package func hasSameBytes(as other: String) -> Bool { byteOrder(relativeTo: other) == 0 }

    /// Whether this string comes before `other` in the order of their bytes.
    package func precedesByBytes(_ other: String) -> Bool { byteOrder(relativeTo: other) < 0 }

    /// A negative number, zero or a positive number, as from `strcmp(3)`.
    private func byteOrder(relativeTo other: String) -> Int {
        var (first, second) = (self, other)
        return first.withUTF8 { left in
            second.withUTF8 { right in
                if unsafe left.baseAddress == right.baseAddress { return left.count - right.count }
                for index in 0..<Swift.min(left.count, right.count) {
                    let difference = unsafe Int(left[index]) - Int(right[index])
                    if difference != 0 { return difference }
                }
                return left.count - right.count
            }
        }
    }
}
