// Conversion of a document's validation errors to a refusal.

extension Problem {
    /// Creates the refusal of an invalid document, which is located at `pointer` in the request.
    package init(_ faults: DocumentFaults, pointer: String = "#/spec") {
        let placed = faults.faults.map { fault in
            let start = fault.pointer.hasPrefix("#/spec") ? 6 : 1
            let rest = fault.pointer.dropFirst(start)
            return Fault(pointer: pointer + rest, fault.reason)
        }
        let isSchedule = faults.faults.allSatisfy { $0.pointer.hasSuffix("/schedule") }
        self.init(
            isSchedule ? .scheduleInvalid : .fieldInvalid,
            faults.faults.first?.reason ?? Reasons.faults.documentWrong(),
            hint: isSchedule ? "rota help schedules" : "",
            faults: placed
        )
    }
}
