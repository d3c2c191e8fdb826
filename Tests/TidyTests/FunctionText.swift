// The functions of a file of tests, as text; swift-format guarantees that their braces line up.

import Foundation

/// A test or a helper, from its attribute or `func` to its closing brace.
struct FunctionText {
    /// Of its first line in the file, from 1.
    let number: Int
    let lines: ArraySlice<String>

    var isTest: Bool { lines.first?.trimmed.hasPrefix("@Test") == true }

    /// `nil` for a test, whose name is a sentence.
    var name: Substring? {
        guard !isTest, let first = lines.first, let word = first.firstRange(of: "func ") else {
            return nil
        }
        return first[word.upperBound...].prefix { $0.isLetter || $0.isNumber }
    }

    func mentions(anyOf words: [String]) -> Bool {
        lines.contains { line in
            words.contains(where: line.has) && !line.isComment && !line.has("func `")
        }
    }

    /// The numbers of the lines at which it returns, from itself and not from a closure, without
    /// having recorded an issue.
    var silentReturns: [Int] {
        lines.indices.filter { index in
            let line = lines[index].trimmed
            guard line == "return" || line.hasSuffix("{ return }") || line.hasSuffix(": return")
            else { return false }
            let around = linesAround(index)
            // A `return` on its own line may follow an `Issue.record` anywhere in its block.
            let block = lines[(line == "return" ? around.first ?? index : index)...index]
            return !block.contains { $0.has("Issue.record(") }
                && around.allSatisfy { lines[$0].isControlFlow }
        }.map { $0 + 1 }
    }

    /// The lines that open the blocks around one, innermost first, the function's own left out.
    private func linesAround(_ index: Int) -> [Int] {
        let own = lines[lines.startIndex].indentation
        var depth = lines[index].indentation
        return (lines.startIndex..<index).reversed().filter { before in
            let line = lines[before]
            guard !line.isEmpty, line.indentation > own, line.indentation < depth else {
                return false
            }
            depth = line.indentation
            return true
        }
    }
}

extension SourceFile {
    var functionTexts: [FunctionText] {
        lines.indices.compactMap { index in
            let line = lines[index]
            let isTest = line.trimmed.hasPrefix("@Test")
            let isHelper = line.has("func ") && !line.has("func `") && !line.isComment
            guard isTest || isHelper else { return nil }
            // A function ends on its first line, or at the next brace with the same indentation.
            let close = line.prefix { $0 == " " } + "}"
            let end = line.hasSuffix("}") ? index : lines[index...].firstIndex { $0 == close }
            return FunctionText(number: index + 1, lines: lines[index...(end ?? index)])
        }
    }

    /// The first lines of the tests that expect nothing, by themselves or by a helper of this file.
    var testsWithoutExpectation: [Int] {
        // Helpers of other files count only by these names.
        var words = [
            "#expect", "expectGolden(", "await expect", "#require", "Issue.record(", "eventually(",
            "Eventually",
        ]
        // Each round removes the functions that expect something, and then looks for their callers.
        var silent = functionTexts
        while true {
            let expecting = silent.filter { $0.mentions(anyOf: words) }
            guard !expecting.isEmpty else { return silent.filter(\.isTest).map(\.number) }
            silent.removeAll { function in expecting.contains { $0.number == function.number } }
            words = expecting.compactMap(\.name).map { $0 + "(" }
        }
    }
}

extension String {
    fileprivate var trimmed: Substring { drop { $0 == " " } }
    fileprivate var indentation: Int { prefix { $0 == " " }.count }

    /// Whether a block that this line opens is a branch or a loop, and so no closure.
    fileprivate var isControlFlow: Bool {
        // "] {" and a lone "{" end the header of a statement that spans several lines.
        let openers = [
            "if ", "guard ", "else", "for ", "while ", "repeat ", "do ", "case ", "default:",
            "} else", "} catch", "] {",
        ]
        return trimmed == "{" || openers.contains(where: trimmed.hasPrefix)
    }
}
