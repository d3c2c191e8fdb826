// A person who may sign in.

package import CronEval
internal import Fields
internal import Messages
package import Vocabulary

/// A person's name, preferences and roles; nothing here is secret.
package struct User: Equatable, Sendable {
    /// The fields that people may change of themselves.
    package static let ownFields = Patch.table.without([\.name, \.role, \.clusterRole]).names

    package let name: String
    package var mail: String?
    private var language: String?
    private var zone: String?
    /// By tenant.
    package var roles: [String: Role] = [:]
    /// Counts in every tenant, and for what all of them share.
    package var clusterRole: Role?
    /// Who this is to the provider of single sign-on, which then decides the roles.
    package var subject: String?

    /// A user without any role.
    package init(name: String) throws(Problem) {
        guard Self.isValid(name: name) else {
            throw .field(
                "name",
                "this is \(Value.string(name).inMessage); write up to 100 of a-z, 0-9 and . _ @ + -"
            )
        }
        self.name = name
    }

    /// Reads what ``value`` wrote.
    package init(_ value: Value) {
        name = value.text("name")
        (mail, language, zone) = (
            value["mail"]?.string, value["language"]?.string, value["zone"]?.string
        )
        roles = (value["roles"]?.object ?? [:]).compactMapValues { Role(word: $0.string ?? "") }
        clusterRole = Role(word: value.text("cluster_role"))
        subject = value["subject"]?.string
    }

    /// Whether `name` is `[a-z0-9][a-z0-9._@+-]{0,99}`.
    package static func isValid(name: String) -> Bool {
        let isLetter = { (byte: UInt8) in
            (0x61...0x7A).contains(byte) || (0x30...0x39).contains(byte)
        }
        return name.utf8.count <= 100 && name.utf8.first.map(isLetter) == true
            && name.utf8.allSatisfy { isLetter($0) || "._@+-".utf8.contains($0) }
    }

    /// As it is stored and shown.
    package var value: Value {
        [
            "kind": "user", "name": .string(name), "mail": .of(mail), "language": .of(language),
            "zone": .of(zone), "roles": .object(roles.mapValues { .string($0.word) }),
            "cluster_role": .of(clusterRole?.word), "subject": .of(subject),
        ]
    }

    /// The user with the fields of `patch`, in which `null` removes; `role` is that in `tenant`.
    package func patched(
        with patch: Value,
        in tenant: String,
        zones: ZoneCatalog
    ) throws(Problem) -> Self {
        let wanted = try Patch(checking: patch, zones: zones)
        func says(_ path: PartialKeyPath<Patch>) -> Bool { patch[Patch.name(of: path)] != nil }
        var user = self
        if says(\.mail) { user.mail = wanted.mail }
        if says(\.language) { user.language = wanted.language }
        if says(\.zone) { user.zone = wanted.zone }
        if says(\.role) { user.roles[tenant] = wanted.role }
        if says(\.clusterRole) { user.clusterRole = wanted.clusterRole }
        return user
    }
}

/// What a request may say of a user.
private struct Patch: Document {
    var mail: String?
    var language: String?
    var zone: String?
    var name = Value.null
    var role: Role?
    var clusterRole: Role?

    static let blank = Self()

    static let table = FieldTable<Self>([
        Field(
            "mail",
            \.mail,
            text.only("one address, such as ada@example.org") {
                $0.split(separator: "@").count == 2 && $0 == $0.plain
                    && !$0.contains(where: \.isWhitespace)
            },
            help: "The user's address."
        ),
        Field(
            "language",
            \.language,
            text.only("en or zh") { MessageLanguage(rawValue: $0) != nil },
            help: "The language of the console."
        ),
        Field(
            "zone",
            \.zone,
            text.refined { zone, place in
                let isKnown = place.reading.zones?.rules(named: zone) != nil
                return place.demand(
                    isKnown,
                    of: .string(zone),
                    write: "a zone such as Asia/Shanghai"
                )
            },
            help: "The zone in which times are shown."
        ),
        Field("name", \.name, .data, help: "The user's name, which does not change."),
        Field("role", \.role, .role(among: Role.allCases), help: "In the request's tenant."),
        Field("cluster_role", \.clusterRole, .role(among: Role.allCases), help: "In every tenant."),
    ])

    private static let text = Format.text(bytes: 254)
}

extension Format<Role> {
    static func role(among roles: [Role]) -> Self {
        parsed(.word(roles.map(\.word)), advice: "reader, operator, editor or admin") { word in
            roles.first { $0.word == word }
        } text: {
            $0.word
        }
    }
}
