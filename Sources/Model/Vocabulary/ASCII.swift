// The letters and digits that names are made of.

extension UInt8 {
    var isDigit: Bool { (0x30...0x39).contains(self) }
    var isLetter: Bool { (0x61...0x7A).contains(self | 0x20) }  // 0x20 makes lower case.
    package var isLetterOrDigit: Bool { isLetter || isDigit }
    package var isLowercaseOrDigit: Bool { (0x61...0x7A).contains(self) || isDigit }
}
