// Replaces the local copy of the job list with a snapshot, built in a new file and swapped in.

internal import Platform
internal import Synchronization
package import Vocabulary

extension Replica {
    /// Whether a caller is building the new file; `false` while the build is paused.
    package var isInstalling: Bool { replacement?.isTaken == true }

    /// Starts building the new file, or resumes a paused build; only one caller may at a time.
    package func beginInstallation() async throws(ReplicaError) -> any ListInstallation {
        if let replacement {
            guard !replacement.isTaken else { throw .installing }
            self.replacement?.isTaken = true
            return replacement.copy
        }
        ReplicaBuilder.discard(settings.path)
        let copy = ReplicaBuilder(beside: settings.path, at: file.meta.position)
        replacement = (copy, isTaken: true)
        return copy
    }

    /// Calls `observer` whenever a snapshot has replaced a list that was not empty.
    ///
    /// The new position may belong to another history. The observer must not block.
    package nonisolated func observeReplacements(_ observer: @escaping @Sendable (Position) -> Void)
    {
        replacementObservers.withLock { $0.append(observer) }
    }

    package func pauseInstallation() {
        replacement?.isTaken = false
    }

    package func dropInstallation() async {
        guard let copy = replacement?.copy else { return }
        replacement = nil
        await copy.discard()
    }

    package func finishInstallation() async throws(ReplicaError) -> Position {
        guard let copy = replacement?.copy else {
            throw .refused("no job list snapshot is being installed")
        }
        do throws(ReplicaError) {
            let position = try await adopt(copy)
            await dropInstallation()
            return position
        } catch {
            // Keep a complete copy after a temporary error, so the next attempt finds it finished.
            if case .unavailable = error {
                pauseInstallation()
            } else {
                await dropInstallation()
            }
            throw error
        }
    }

    /// Finishes `copy` and makes it the replica's file.
    private func adopt(_ copy: ReplicaBuilder) async throws(ReplicaError) -> Position {
        let (path, position) = try await copy.finalize()
        await reader.detach()
        let result = Result { () throws(ReplicaError) in
            try swapIn(path, at: position, unlessMovedFrom: copy.startPosition)
        }
        await reader.attach()
        return try result.get()
    }

    /// Replaces the replica's file with the one at `path`, unless the replica has since caught up.
    private func swapIn(
        _ path: String,
        at position: Position,
        unlessMovedFrom began: Position
    ) throws(ReplicaError) -> Position {
        let have = file.meta.position
        if have != began, have.revision >= position.revision { return have }
        try ReplicaError.translating { try file.close() }
        do {
            // A WAL remains if the file is open elsewhere; SQLite would apply it to the new one.
            guard !FileStore.exists(settings.path + "-wal") else {
                throw ReplicaError.unavailable(
                    "another program has \(settings.path) open, so it cannot be replaced by a "
                        + "newer copy of the job list. Find and stop that program: fuser "
                        + "\(settings.path)"
                )
            }
            try FileStore.move(path, over: settings.path)
        } catch {
            try reopen()
            throw ReplicaError(error)
        }
        try reopen()
        neededAfter = nil
        recent.restart(at: file.meta.position)
        // Without a later revision, readers notice the new rows only by this count.
        if position.revision <= have.revision { fixCount.withLock { $0 += 1 } }
        let wasEmpty = have == .start
        for observer in replacementObservers.withLock(\.self) where !wasEmpty {
            observer(position)
        }
        notifyObservers()
        return file.meta.position
    }

    private func reopen() throws(ReplicaError) {
        invalidateCaches()
        reader.generation.withLock { $0 += 1 }
        let (file, damaged) = try ReplicaFile.open(settings.path)
        self.file = file
        if let damaged { filesSetAside.append(damaged) }
    }
}
