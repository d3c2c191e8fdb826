// The secrets of channels go along from key to key.

internal import Documents
internal import JobList
internal import LockLease
package import Sealing
internal import Vocabulary

extension KeyRing {
    package var vault: Vault { Vault(usedKey, others: entries.map(\.key)) }
}

extension KeyKeeper {
    /// The edits that seal anew what `next` could no longer open.
    func resealing(from ring: KeyRing, to next: KeyRing) async throws(StoreError) -> [ObjectEdit] {
        let channels: [ObjectRecord]
        do throws(ReplicaError) {
            channels = try await replica.records(
                kind: .channel,
                tenant: nil,
                after: nil,
                limit: 100_000
            )
        } catch { throw .unavailable("the channels cannot be read: \(error)") }
        let (old, new) = (ring.vault, next.vault)
        return channels.compactMap { record in
            let place = record.key.description
            guard let body = try? JSON.parse(record.body),
                new.open(body.text("sealed"), for: place) == nil,
                let plain = old.open(body.text("sealed"), for: place)
            else { return nil }
            return ObjectEdit(
                key: record.key,
                expecting: .version(record.version),
                uid: record.uid,
                change: .put(
                    body: JSON.bytes(body.with(["sealed": .string(new.seal(plain, for: place))])),
                    gate: nil
                )
            )
        }
    }
}
