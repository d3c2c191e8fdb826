// The checks of `rota doctor`.

package import Fields
package import Vocabulary

extension Endpoints {
    package static let checks = GetEndpoint<Nothing, Nothing, Listing<FindingView, Nothing>>(
        "/v1/cluster/checks",
        "Checks every host"
    )
}

/// The result of one health check, with a suggested fix.
package struct FindingView: PayloadStruct {
    /// What is checked; `courier` is the API's name for the notifier, the node that sends alerts.
    package enum Check: String, WireEnum {
        case settings, members, versions, ports, clock, tzdata, store, replica
        case certificate, session, runner, cgroups, disk, notifier = "courier", traces, background
        case proxy, logs
    }

    /// The severity of a finding, from best to worst.
    package enum Status: String, WireEnum {
        case ok = "OK"
        /// Jobs run, but an operator should investigate.
        case warn = "WARN"
        case fail = "FAIL"
    }

    package var member = ""
    package var check = OpenEnum<Check>(text: "")
    package var status = OpenEnum<Status>(text: "")
    package var detail = ""
    package var fix = ""
    /// `detail` as a code with values, which clients can translate.
    package var reason: Reason?
    /// `fix` as a code with values, which clients can translate.
    package var remedy: Reason?

    package static let table = FieldTable<Self>([
        .always(
            "member",
            \.member,
            "The member that was checked; empty for cluster-wide checks.",
            as: "web1"
        ),
        .always("check", \.check, "The name of the check.", as: "clock"),
        .always(
            "status",
            \.status,
            "The result; `WARN` means that jobs still run, but you should investigate.",
            as: "WARN"
        ),
        .always(
            "detail",
            \.detail,
            "A description of the result.",
            as: "its clock is 340 ms behind"
        ),
        .always(
            "mend",
            \.fix,
            "The fix to run on the member's host; empty if the check passed.",
            as: "timedatectl set-ntp true"
        ),
        .coded("detail", \.reason),
        .coded("mend", \.remedy),
    ])
}

/// A member's findings on its own host, as reported to masters and `rota doctor --local`.
package struct HostFindingsView: PayloadStruct {
    package var items: [Encoded<FindingView>] = []
    package var build: String?

    package init() {}

    package init(_ items: [Encoded<FindingView>]) { self.items = items }

    package static let table = FieldTable<Self>([
        .always("items", \.items, "The result of each check."),
        .optional(
            "build",
            \.build,
            "The architecture and digest of the tar file that the member was installed from.",
            as: "x86_64.5f0c9a7e41b2"
        ),
    ])
}
