import Testing

@testable import Courier

@Suite struct `A node's candidacy as the courier` {
    /// For each rank in turn, whether it holds; and how often the store was asked.
    private func play(ranks: [Int], isCourier: Bool) async -> (holds: [Bool], questions: Int) {
        var candidacy = Candidacy()
        var holds: [Bool] = []
        var questions = 0
        for rank in ranks {
            let answer = await candidacy.holds(atRank: rank) {
                questions += 1
                return isCourier
            }
            holds.append(answer)
        }
        return (holds, questions)
    }

    @Test func `costs the store one question if the node ranks low`() async {
        #expect(await play(ranks: [3, 3, 900], isCourier: false) == ([false, false, false], 1))
    }

    @Test func `holds for the courier at any rank`() async {
        #expect(await play(ranks: [7, 7], isCourier: true).holds == [true, true])
    }

    @Test func `comes and goes with the rank`() async {
        let played = await play(ranks: [5, 2, 5, 5], isCourier: false)
        #expect(played == ([false, true, false, false], 2))
    }
}
