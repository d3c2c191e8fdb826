// Nodes catch up after windows, so that this needs no master.

internal import Gossip
internal import Membership
internal import Operations
internal import Vocabulary

extension NodeParts {
    /// The first nodes by name look, so that the store's load does not grow with the fleet.
    private static let windowKeepers = 3

    /// Goes on until it is cancelled.
    func catchUpWindows() async {
        while (try? await Task.sleep(for: .seconds(5))) != nil {
            guard members.aliveNodes.count(where: { $0.name < name }) < Self.windowKeepers else {
                continue
            }
            // A store that is away is asked again a moment later.
            try? await operations.catchUpWindows()
        }
    }
}
