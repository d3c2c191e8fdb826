package import Vocabulary

/// The build numbers of the calling process's apps, which it sends in a header with a timer.
///
/// The number keeps the timer from workers that run older code.
package struct AppBuilds: Equatable, Sendable {
    package static let header = "Rota-Build"
    /// The valid build numbers: those that every JSON parser reads exactly.
    static let range = 0...1 << 53

    private var numbers: [String: Int] = [:]

    package init() {}

    /// Parses a value such as `billing=417, mail=3`; `nil` if it has another form.
    package init?(_ text: String) {
        for entry in text.split(separator: ",") {
            let halves = entry.split(separator: "=").map { String($0.trimmed) }
            guard halves.count == 2, let number = Int(halves[1]), Self.range.contains(number)
            else { return nil }
            numbers[halves[0]] = number
        }
    }

    /// The caller's build of the app that runs `task`; 0 if it has named none.
    package func build(for task: TaskSpec) -> Int { task.app.flatMap { numbers[$0] } ?? 0 }
}
