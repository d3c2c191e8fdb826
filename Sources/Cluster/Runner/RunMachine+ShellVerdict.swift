// Interprets the exit status of a shell task's main process.

internal import Vocabulary

extension RunMachine.Rules {
    /// The numbers of SIGXCPU and SIGXFSZ on Linux.
    private static let cpuTimeSignal: Int32 = 24
    private static let fileSizeSignal: Int32 = 25

    /// The run's final state for this exit code, with the reason if it failed.
    func verdict(forExitCode code: Int32) -> (RunState, Reason?) {
        let isSuccess = successCodes.isEmpty ? code == 0 : successCodes.contains(code)
        guard !isSuccess else { return (.succeeded, nil) }
        let exit = Reasons.endings.exited(Int(code))
        // The codes that a shell returns for a command it ran; see sh(1), "Exit status".
        let meaning: String? =
            switch code {
            case 126 where !isContainer: "the shell could not execute the command"
            case 127 where !isContainer: "the shell found no such command"
            case 129...192: limitDescription(forSignal: code - 128)  // 128 + a signal
            default: nil
            }
        if let meaning { return (.failed, .relaying("\(exit): \(meaning)")) }
        guard !successCodes.isEmpty else { return (.failed, exit) }
        let wanted = successCodes.map { "\($0)" }.joined(separator: ", ")
        return (.failed, exit.adding(note: .relaying("expected \(wanted)")))
    }

    func description(forSignal number: Int32) -> String {
        let status = ExitStatus.signal(number).description
        return limitDescription(forSignal: number).map { "\($0) (\(status))" }
            ?? "ended by \(status), which Rota did not send"
    }

    /// The limit that the kernel enforces with this signal, if the task has it.
    ///
    /// - SeeAlso: setrlimit(2).
    private func limitDescription(forSignal number: Int32) -> String? {
        switch number {
        case Self.cpuTimeSignal:
            limits.cpuTime.map { "it used up its limit of \(DurationText.format($0)) of CPU time" }
        case Self.fileSizeSignal:
            limits.fileSize.map { "it reached its file size limit of \(SizeText.format($0))" }
        default: nil
        }
    }
}
