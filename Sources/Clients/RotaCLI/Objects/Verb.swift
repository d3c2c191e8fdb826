// Pairs a command with its implementation.

internal import CommandTable

/// A command table entry and the action that implements it.
struct Verb: Sendable {
    let command: Command
    let action: Action

    init(_ command: Command, _ action: Action) {
        self.command = command
        self.action = action
    }
}

/// The verbs that every kind of object has, in the order of help.
package enum CommonVerb: String, CaseIterable, Sendable {
    case list, show, add, edit, set
    case remove = "rm"
}
