import Testing
import Vocabulary

@testable import PeerNode

/// Guards against a Pod that wanders between nodes, and one that nobody takes.
@Suite struct `The adoption of Pods` {
    private var adoptionPolicy = PodAdoptionPolicy()
    private var pod = PodReference(site: PodTask(anyOf: "prod").site, name: "a-r1")
    private let run = RunID("r2")

    /// Those of `seconds` in which the Pod is taken, if it is free in each.
    private mutating func adoptionTimes(
        in seconds: Range<Int64>,
        isDraining: Bool = false
    ) -> [Int64] {
        seconds.filter { second in
            let now = MonotonicInstant(sinceBoot: .seconds(second))
            adoptionPolicy.beginRound(isDraining: isDraining, at: now)
            guard adoptionPolicy.shouldAdopt(pod, at: now, Instant(unixSeconds: second)) else {
                return false
            }
            adoptionPolicy.recordAdoption(pod, as: run, at: now)
            return true
        }
    }

    @Test mutating func `retries a Pod with growing back-off, which is eventually reset`() {
        // The pause doubles from 15 s up to a minute.
        #expect(adoptionTimes(in: 0..<250) == [0, 15, 45, 105, 165, 225])
        // An adoption is forgotten after two minutes, so the pause is 15 s again.
        #expect(adoptionTimes(in: 2_000..<2_020) == [2_000, 2_015])
    }

    @Test
    mutating func `keeps Pods in a drain that no other node has adopted, until the next drain`() {
        pod.unwatchedSince = Instant(unixSeconds: 100)
        // A draining node leaves the Pod to the others for 15 s, and then keeps it.
        #expect(adoptionTimes(in: 100..<120, isDraining: true) == [115])
        #expect(!adoptionPolicy.shouldHandOver(of: run, in: "prod"))
        #expect(adoptionPolicy.shouldHandOver(of: RunID("r3"), in: "prod"))
        // The drain ends and another begins. The back-off prevents a new adoption meanwhile.
        for isDraining in [false, true] {
            #expect(adoptionTimes(in: 120..<121, isDraining: isDraining) == [])
            #expect(adoptionPolicy.shouldHandOver(of: run, in: "prod") == isDraining)
        }
    }

    @Test mutating func `hands Pods over after three unanswered probes in a row`() {
        // Each probe finds only the named cluster silent, so "test" resets the count of "prod".
        let handsOver = ["prod", "prod", "test", "prod", "prod", "prod", "test"].map { cluster in
            adoptionPolicy.recordProbe(silent: [cluster])
            return adoptionPolicy.shouldHandOver(of: run, in: "prod")
        }
        #expect(handsOver == [false, false, false, false, false, true, false])
    }
}
