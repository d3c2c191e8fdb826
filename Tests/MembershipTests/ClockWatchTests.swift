// When a member distrusts its own clock.

import Gossip
import Testing
import Vocabulary

@testable import Membership

@Suite struct `A member's clock skew check` {
    private func ms(_ numbers: Int64...) -> [Duration] { numbers.map { .milliseconds($0) } }

    @Test func `its clock is compared with the median of all, its own included`() {
        // The numbers say how far the other clocks are ahead; its own clock adds a zero.
        #expect(ClockWatch.offset(among: []) == nil)
        #expect(ClockWatch.offset(among: ms(1_000)) == .milliseconds(500))
        #expect(ClockWatch.offset(among: ms(-900, -1_000)) == .milliseconds(-900))
        #expect(ClockWatch.offset(among: ms(5, 7_000)) == .milliseconds(5))
        #expect(ClockWatch.offset(among: ms(5_000, 5_010, 4_990)) == .milliseconds(4_995))
    }

    @Test func `warns beyond 250 ms, stops claiming beyond 500 ms and resumes at 400 ms`() {
        var watch = ClockWatch()
        // Two peers are both this many milliseconds ahead; with `nil` there are no peers.
        func update(offset number: Int64?) -> ClockWatch.Update? {
            watch.update(among: number.map { ms($0, $0) } ?? [])
        }
        // The offset must exceed 250 ms, in either direction.
        #expect(update(offset: nil) == nil && update(offset: 250) == nil)
        #expect(update(offset: -300) == .off(.milliseconds(-300)))
        // The warning is given only once while the clock stays off.
        #expect(update(offset: -400) == nil && update(offset: 500) == nil && !watch.isExcluded)
        #expect(update(offset: 501) == .out(.milliseconds(501)) && watch.isExcluded)
        #expect(update(offset: 401) == nil && watch.isExcluded)
        #expect(update(offset: 400) == .back(.milliseconds(400)) && !watch.isExcluded)
        #expect(update(offset: 0) == nil)
        #expect(update(offset: -2_000) == .out(.milliseconds(-2_000)))
        // Without peers, its own clock counts as correct.
        #expect(update(offset: nil) == .back(.zero))
    }

    @Test func `also distrusts the median clock if no majority of clocks agrees`() {
        func firstUpdate(_ others: [Duration]) -> ClockWatch.Update? {
            var watch = ClockWatch()
            return watch.update(among: others)
        }
        // This clock is an hour behind, a second is right, and a third is a day behind this one.
        // It is the median itself, so its offset is zero.
        #expect(firstUpdate(ms(3_600_000, -86_400_000)) == .split(.zero))
        // The same three clocks, as the one that is right sees them.
        #expect(firstUpdate(ms(-3_600_000, -90_000_000)) == .split(.milliseconds(-3_600_000)))
        // A majority must be within 500 ms of the median: two of three are, two of four are not.
        #expect(firstUpdate(ms(10, -86_400_000)) == nil)
        #expect(firstUpdate(ms(-5_000, 5_000, 20)) == .split(.milliseconds(10)))
        // Both clocks are 450 ms from their median, so they agree, but are worth a warning.
        #expect(firstUpdate(ms(900)) == .off(.milliseconds(450)))
        var watch = ClockWatch()
        #expect(watch.update(among: ms(3_600_000, -86_400_000)) != nil && watch.isExcluded)
        #expect(watch.isSplit)
        // Once a second clock agrees with this one, the two are a majority.
        #expect(watch.update(among: ms(20, -86_400_000)) == .back(.zero) && !watch.isExcluded)
        #expect(!watch.isSplit)
    }
}
