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
        {minutes} minutes: what the store writes over piles up meanwhile and slows it down. End it
        """
    )
    package let preparedTransaction = Sentence<String>(
        "store-prepared-transaction",
        "the prepared transaction {name} holds back the server's tidying up. Remove it"
    )
    package let unusedSlot = Sentence<String>(
        "store-unused-slot",
        "the unused replication slot {name} holds back the server's tidying up. Remove it"
    )
    package let noStandby = PlainSentence(
        "store-no-standby",
        """
        no standby of synchronous_standby_names is connected: every write waits for one. Bring one \
        back, or take it off that list
        """
    )
    package let wraparound = Sentence<Int>(
        "store-wraparound",
        """
        the server has used {percent} % of its transaction numbers without freezing any: at 100 % \
        it takes no writes. See that autovacuum is on and gets through
        """
    )
    package let compactionRefused = PlainSentence(
        "store-compaction-refused",
        """
        etcd does not let this user compact it, which newer releases leave to root. Start etcd \
        with --auto-compaction-mode=periodic --auto-compaction-retention=10m, or its room ends
        """
    )
    package let quotaNear = Sentence<Int, Int, Int>(
        "store-quota-near",
        """
        etcd has used {percent} % of its quota of {quota} MiB ({used} MiB hold something). At \
        100 % it takes no more writes: defragment it, keep less, or raise --quota-backend-bytes
        """
    )
    package let connectionRefused = Sentence<String>(
        "store-connection-refused",
        "this member works with fewer connections, because it could not open another: {error}"
    )
    package let fewConnections = Sentence<Int, Int>(
        "store-few-connections",
        """
        the members use up to {needed} connections when they are busy, and the server has \
        {available} for them
        """
    )
}
