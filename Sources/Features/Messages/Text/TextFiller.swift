// Renders several message templates under one size limit.

internal import Vocabulary

/// Renders templates against a shared byte budget.
struct TextFiller {
    private var budget: ByteBudget
    private let excess: TaskTemplate.ValidationError

    /// Creates a budget of `limit` bytes; exceeding it throws `excess`.
    init(limit: Int, excess: TaskTemplate.ValidationError) {
        budget = ByteBudget(limit)
        self.excess = excess
    }

    /// Renders `text` with `values`, never building more than the remaining budget allows.
    mutating func fill(
        _ text: String,
        with values: [String: String],
        escape: (String) -> String = { $0 }
    ) throws(TaskTemplate.ValidationError) -> String {
        let room = budget.remaining
        let filled: String
        do throws(TaskTemplate.ValidationError) {
            filled = try MessageTemplate.parse(text).filled(
                with: values,
                limit: room,
                escape: escape
            )
        } catch {
            throw error == .exceeding(room) ? excess : error
        }
        try spend(filled.utf8.count)
        return filled
    }

    /// Charges the budget for bytes that were produced elsewhere.
    mutating func spend(_ bytes: Int) throws(TaskTemplate.ValidationError) {
        guard budget.spend(bytes) else { throw excess }
    }
}
