package import Membership
internal import Platform

/// The HTTP address that a member advertises for others to dial.
package enum MemberAddress {
    /// The address at which other members reach this member's HTTP server.
    ///
    /// - Parameters:
    ///   - listen: `host:port` as the operator wrote it.
    ///   - port: The port that was bound.
    ///   - advertise: The gossip address, whose host replaces a wildcard in `listen`.
    /// - Returns: `host:port`, or `[host]:port` where the host is an IPv6 address.
    package static func http(listen: String, port: Int, advertise: String?) -> String {
        var host = SocketAddress.split(listen)?.host ?? listen
        if SocketAddress(listen)?.isWildcard == true, let advertise,
            let (found, _) = SocketAddress.split(advertise)
        {
            host = found
        }
        return SocketAddress.join(host, port)
    }

    /// The address that a member gives to others, `host:port`.
    package static func advertised(by member: MemberSettings, boundPort: Int) -> String {
        guard let (name, port) = member.advertisedHTTP else {
            return SocketAddress.join(host(of: member), boundPort)
        }
        return SocketAddress.join(name ?? host(of: member), port)
    }

    /// The address at which a member is dialled on its own host, without any port mapping.
    package static func local(of member: MemberSettings, boundPort: Int) -> String {
        // An operator-supplied certificate does not cover loopback.
        guard member.advertisedHTTP != nil, member.tls?.ownFiles == nil else {
            return advertised(by: member, boundPort: boundPort)
        }
        let loopback = member.listen.hasPrefix("[") ? "[::1]:0" : "127.0.0.1:0"
        return http(listen: member.listen, port: boundPort, advertise: loopback)
    }

    /// The host at which others dial a member, unless `advertise-http` names another.
    package static func host(of member: MemberSettings) -> String {
        // An operator-supplied certificate has a DNS name rather than an address.
        if member.tls?.ownFiles != nil, let name = member.tls?.names.first { return name }
        let address = http(
            listen: member.listen,
            port: 0,
            advertise: member.advertise ?? member.gossip
        )
        return SocketAddress.split(address)?.host ?? address
    }
}
