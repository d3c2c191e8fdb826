// Preserves the original spelling of numbers in manifest fields that are strings.

internal import Documents
internal import HTTPService
internal import Manifests
internal import Operations
package import Vocabulary

extension Call {
    /// The body of a request that contains specs.
    ///
    /// JSON parses `-0` as 0. A body that may have one is parsed again, so string fields keep it.
    package func manifest() throws -> Value {
        let document = try document()
        guard WrittenNumbers.hasZero(document) else { return document }
        let hasMinusZero = zip(request.body, request.body.dropFirst()).contains {
            $0 == UInt8(ascii: "-") && $1 == UInt8(ascii: "0")
        }
        guard hasMinusZero, let written = WrittenNumbers.read(request.body) else { return document }
        return WrittenNumbers.keepingMinusZeros(of: written, in: document)
    }
}

extension Route {
    /// This route, with errors that quote numbers as the request spelled them.
    package var namingNumbersAsWritten: Self {
        var route = self
        route.handler = { call in
            do { return try await handler(call) } catch {
                throw WrittenNumbers.restoringSpelling(in: error.problem, as: call.request.body)
            }
        }
        return route
    }
}

/// Recovers the spelling of numbers, for which a ``Value`` keeps only the numeric value.
enum WrittenNumbers {
    /// The longest number that is quoted in full, in characters.
    private static let limit = 40
    /// The words that precede the value in a field error's message.
    private static let valuePrefix = "this is "

    /// Parses a request body, keeping the original text of a manifest's string fields.
    static func read(_ body: [UInt8]) -> Value? {
        ifValid { try JSON.parse(body, texts: .ofManifests) }
    }

    static func hasZero(_ value: Value) -> Bool {
        switch value {
        case .integer(let number): number == 0
        case .array(let items): items.contains(where: hasZero)
        case .object(let fields): fields.values.contains(where: hasZero)
        case .null, .bool, .number, .string, .verbatim: false
        }
    }

    /// Returns `parsed` with each 0 replaced by the string "-0" where `written` has that.
    static func keepingMinusZeros(of written: Value, in parsed: Value) -> Value {
        switch (parsed, written) {
        case (.integer(0), .string("-0")): written
        case (.array(let items), .array(let others)):
            .array(zip(items, others).map { keepingMinusZeros(of: $1, in: $0) })
        case (.object(let members), .object(let others)):
            .object(
                members.merging(others.filter { members[$0.key] != nil }) { value, written in
                    keepingMinusZeros(of: written, in: value)
                }
            )
        default: parsed
        }
    }

    /// Rewrites `problem` to quote numbers as sent, such as `12e4` instead of `120000.0`.
    ///
    /// - Complexity: O(bytes of the body) if an error is about a value, else O(errors).
    static func restoringSpelling(in problem: Problem, as body: [UInt8]) -> Problem {
        guard problem.errors.contains(where: { $0.detail.contains(valuePrefix) }),
            let document = JSON.parseIfValid(body), let written = Self.read(body)
        else { return problem }
        var reason = problem.reason
        let errors = problem.errors.map { fieldError in
            guard case .number(let number)? = document.value(at: fieldError.pointer),
                let text = written.value(at: fieldError.pointer)?.string
            else { return fieldError }
            let parsed = "\(number)"
            let spelling = String(text.prefix(limit))
            let asWritten = { (said: String) in
                said == parsed
                    ? spelling : said.replacing(valuePrefix + parsed, with: valuePrefix + spelling)
            }
            // The problem's own text may end with this error, and then needs the same spelling.
            if reason.text.hasSuffix(fieldError.detail) { reason = reason.mappingTexts(asWritten) }
            return Problem.FieldDetail(
                pointer: fieldError.pointer,
                fieldError.reason.mappingTexts(asWritten)
            )
        }
        return Problem(
            problem.kind,
            reason,
            hint: problem.hint,
            errors: errors,
            extra: problem.extra
        )
    }
}

extension Value {
    /// The value at a JSON pointer such as `#/items/0/name`.
    fileprivate func value(at pointer: String) -> Value? {
        let steps = pointer.split(separator: "/", omittingEmptySubsequences: false).dropFirst()
        return steps.reduce(Optional(self)) { value, step in
            let name = String(step).replacing("~1", with: "/").replacing("~0", with: "~")
            if let items = value?.array {
                return Int(name).flatMap { items.indices.contains($0) ? items[$0] : nil }
            }
            return value?[name]
        }
    }
}
