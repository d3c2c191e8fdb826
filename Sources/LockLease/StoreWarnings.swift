// Warnings about a store's server that need an operator's attention.

package import Vocabulary

extension Reasons {
    package static let store = StoreWarnings()
}

/// The warnings that ``LeaseStore/examine()`` returns.
package final class StoreWarnings: Catalogue {
    package let longTransaction = Sentence<String, Int, Int>(
        "store-long-transaction",
        """
        [[{program}||a program]] (server process {process}) has had a transaction open for \
        {minutes} minutes: dead rows cannot be vacuumed, which slows the store down. End the \
        transaction
        """
    )
    package let preparedTransaction = Sentence<String>(
        "store-prepared-transaction",
        """
        the prepared transaction {name} prevents vacuum from removing dead rows. Commit it or roll \
        it back
        """
    )
    package let unusedSlot = Sentence<String>(
        "store-unused-slot",
        "the unused replication slot {name} prevents vacuum from removing dead rows. Drop the slot"
    )
    package let noStandby = PlainSentence(
        "store-no-standby",
        """
        no standby in synchronous_standby_names is connected, so all writes are blocked. Reconnect \
        a standby, or remove it from that setting
        """
    )
    package let wraparound = Sentence<Int>(
        "store-wraparound",
        """
        the server is {percent} % of the way to transaction ID wraparound: at 100 % it rejects \
        writes. Check that autovacuum is on and completes
        """
    )
    package let compactionRefused = PlainSentence(
        "store-compaction-refused",
        """
        this user may not compact etcd; newer etcd releases reserve that for root. Start etcd with \
        --auto-compaction-mode=periodic --auto-compaction-retention=10m, or it will run out of \
        space
        """
    )
    package let quotaNear = Sentence<Int, Int, Int>(
        "store-quota-near",
        """
        etcd has used {percent} % of its quota of {quota} MiB ({used} MiB hold data). At 100 % it \
        rejects writes: defragment it, keep less history, or raise --quota-backend-bytes
        """
    )
    package let connectionRefused = Sentence<String>(
        "store-connection-refused",
        """
        this member works with fewer connections to the store, because it could not open another: \
        {error}
        """
    )
    package let fewConnections = Sentence<Int, Int>(
        "store-few-connections",
        """
        the members need up to {needed} connections under load, but the server has only \
        {available} available
        """
    )
}
