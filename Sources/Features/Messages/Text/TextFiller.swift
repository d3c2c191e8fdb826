// Filling many texts of messages under one limit.

internal import Vocabulary

/// Fills templates until they have a number of bytes together.
struct TextFiller {
    private var budget: ByteBudget
    private let excess: TaskTemplate.ValidationError

    /// `excess`: What is thrown beyond `limit`.
    init(limit: Int, excess: TaskTemplate.ValidationError) {
        budget = ByteBudget(limit)
        self.excess = excess
    }

    /// `text` with `values` in its places; no more of it is built than there is room for.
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

    /// Counts what was made in another way.
    mutating func spend(_ bytes: Int) throws(TaskTemplate.ValidationError) {
        guard budget.spend(bytes) else { throw excess }
    }
}
