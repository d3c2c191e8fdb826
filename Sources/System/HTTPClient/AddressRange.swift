/// An IP address or a network in a setting, in which an IPv4-mapped address counts as IPv4.
package struct AddressRange: Sendable {
    private let network: Network

    /// Parses text such as `10.0.0.5`, `10.0.0.0/24` or `fd00::/8`.
    package init?(_ text: String) {
        guard let network = Network(Self.bytes(text).map(NumericAddress.text) ?? text) else {
            return nil
        }
        self.network = network
    }

    /// Whether `address` is a numeric address in this range.
    package func contains(_ address: String) -> Bool {
        Self.bytes(address).map(network.contains) ?? false
    }

    private static func bytes(_ text: String) -> [UInt8]? {
        NumericAddress.bytes(text).map { Array($0.trimmingPrefix(NumericAddress.mappedPrefix)) }
    }
}
