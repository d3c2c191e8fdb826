internal import Vocabulary

/// Renders templates against a shared byte budget.
struct TextFiller {
    private(set) var budget: ByteBudget
    /// The error for exceeding the budget.
    let limitError: ValidationError

    /// Renders `text` with `values`, never building more than the remaining budget allows.
    mutating func fill(
        _ text: String,
        with values: [String: String],
        escape: (String) -> String = { $0 }
    ) throws(ValidationError) -> String {
        let remaining = budget.remaining
        let filled: String
        do throws(ValidationError) {
            let template = try MessageTemplate.parse(text)
            filled = try template.filled(with: values, limit: remaining, escape: escape)
        } catch {
            throw error == .exceeding(remaining) ? limitError : error
        }
        try spend(filled.utf8.count)
        return filled
    }

    /// Charges the budget for bytes that were produced elsewhere.
    mutating func spend(_ bytes: Int) throws(ValidationError) {
        guard budget.spend(bytes) else { throw limitError }
    }
}
