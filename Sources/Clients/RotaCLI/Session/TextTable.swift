// Tables as people read them: no boxes, two spaces between columns.

internal import Vocabulary

/// One field of a table.
package struct Cell: Sendable {
    package let text: String
    package let style: Styler.Style?
    /// The text without its state symbol, which is what filters match.
    let word: String

    package init(_ text: String, _ style: Styler.Style? = nil, sign: String? = nil) {
        word = text.sanitized
        self.text = (sign.map { "\($0) " } ?? "") + word
        self.style = style
    }
}

/// Rows under headings.
package struct TextTable {
    package struct Column: Sendable {
        package let heading: String
        /// Whether cells may be truncated in the middle to fit the terminal.
        private(set) var isElastic = false
        /// Whether the column may be dropped if the table is still too wide after truncation.
        private(set) var isOptional = false
        /// The possible values of the column, or `nil` if any value is possible.
        private(set) var allowedValues: [String]?

        /// Returns a copy restricted to `allowedValues`, so that a filter can reject other values.
        func of(_ allowedValues: [String]) -> Self {
            modified(self) { $0.allowedValues = allowedValues }
        }

        package static func fixed(_ heading: String) -> Self { Self(heading: heading) }

        package static func elastic(_ heading: String) -> Self {
            Self(heading: heading, isElastic: true)
        }

        package static func optional(_ heading: String) -> Self {
            Self(heading: heading, isOptional: true)
        }
    }

    /// No column is truncated below this width.
    private static let minimumWidth = 8

    package private(set) var columns: [Column]
    package var rows: [[Cell]] = []

    /// Creates a table with rows of plain `texts`, showing a dash for an empty one.
    package init(_ columns: [Column], texts: [[String]] = []) {
        self.columns = columns
        rows = texts.map { $0.map { Cell($0.isEmpty ? "-" : $0) } }
    }

    /// The table's lines; shortened to `width` columns, or whole for `nil`.
    package func text(styler: Styler, width: Int?) -> String {
        if let width, let narrower = withoutOptional(within: width) {
            return narrower.text(styler: styler, width: width)
        }
        let widths = fittedWidths(to: width)
        let headings = columns.map { Cell($0.heading, .dim) }
        return ([headings] + rows).map { line($0, widths, styler) }.joined()
    }

    /// The table without its last optional column, if it is too wide with it.
    private func withoutOptional(within limit: Int) -> TextTable? {
        let widths = fittedWidths(to: limit)
        guard widths.reduce(0, +) + 2 * (widths.count - 1) > limit,
            let index = columns.lastIndex(where: \.isOptional)
        else { return nil }
        var narrower = self
        narrower.columns.remove(at: index)
        for row in rows.indices { narrower.rows[row].remove(at: index) }
        return narrower
    }

    /// Returns each column's width, narrowing the widest elastic columns to approach `limit`.
    private func fittedWidths(to limit: Int?) -> [Int] {
        var widths = columns.indices.map { index in
            rows.map { $0[index].text.displayWidth }.reduce(columns[index].heading.count, max)
        }
        guard let limit else { return widths }
        var excess = widths.reduce(0, +) + 2 * (widths.count - 1) - limit
        while excess > 0 {
            let candidates = columns.indices.filter {
                columns[$0].isElastic && widths[$0] > Self.minimumWidth
            }
            guard let widest = candidates.max(by: { widths[$0] < widths[$1] }) else { break }
            widths[widest] -= 1
            excess -= 1
        }
        return widths
    }

    private func line(_ cells: [Cell], _ widths: [Int], _ styler: Styler) -> String {
        var line = ""
        var gap = 0  // Spaces are written only before text, so that no line ends with them.
        for (cell, width) in zip(cells, widths) {
            let text = cell.text.shortened(to: width)
            if !text.isEmpty {
                line += String(repeating: " ", count: gap) + styler.apply(cell.style, text)
                gap = 0
            }
            gap += width - text.displayWidth + 2
        }
        return line + "\n"
    }
}

extension BinaryInteger {
    /// Returns the number followed by `noun`, as in `1 job` or `2 jobs`.
    package func counted(_ noun: String) -> String {
        "\(self) \(noun)\(self == 1 ? "" : "s")"
    }
}

extension String {
    /// The width in terminal columns, where East Asian wide characters count as two.
    package var displayWidth: Int {
        reduce(0) { $0 + ($1.unicodeScalars.first?.isWide == true ? 2 : 1) }
    }

    /// Truncates the string in the middle to `width` columns, since names differ at both ends.
    func shortened(to width: Int) -> String {
        guard displayWidth > width, width > 1 else { return self }
        var head = ""
        var tail = ""
        var remaining = width - 1
        var rest = self[...]
        var takesHead = true
        while let next = takesHead ? rest.first : rest.last {
            let size = String(next).displayWidth
            guard size <= remaining else { break }
            remaining -= size
            if takesHead {
                head.append(rest.removeFirst())
            } else {
                tail.insert(rest.removeLast(), at: tail.startIndex)
            }
            takesHead.toggle()
        }
        return head + "…" + tail
    }
}

extension Unicode.Scalar {
    /// Roughly the classes W and F of Unicode's East Asian Width (UAX #11).
    fileprivate var isWide: Bool {
        switch value {
        case 0x1100...0x115F, 0x2E80...0xA4CF, 0xAC00...0xD7A3, 0xF900...0xFAFF, 0xFE30...0xFE6F,
            0xFF00...0xFF60, 0xFFE0...0xFFE6, 0x1F300...0x1F64F, 0x1F900...0x1F9FF,
            0x20000...0x3FFFD:
            true
        default: false
        }
    }
}
