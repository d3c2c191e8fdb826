import Foundation
import TestSupport
import Testing

@Suite(.cleansUp, .serialized)
struct `Hosts that are set up by init and join` {
    @Test func `run jobs, show their logs by HTTPS, and pass the doctor`() async throws {
        let hosts = try await TestHosts()
        try await hosts.join("b", as: "master")
        try await hosts.join("c")
        // Only masters get the key of the certificate authority.
        try await hosts.must("test -e ../b/etc/authority.key && test ! -e ../c/etc/authority.key")
        try await hosts.must("rota job add count --shell 'seq 20000' && rota job run count --wait")
        try await hosts.must("cmp <(rota run logs count -f) <(seq 20000)")
        try await requireEventually {
            try await hosts.type("rota doctor -o jsonl").out.contains(#""member":"c""#)
        }
        try await hosts.must("rota doctor")
        // Plain HTTP is refused.
        #expect(
            try await hosts.type("curl -m 9 http://127.0.0.1:\(hosts.port(of: "a"))/healthz").code
                != 0
        )

        // A host that is not a member, d, becomes a client by an invitation and a token.
        let token = try await hosts.must(
            "rota-master token create --config etc/master.conf --name li"
        )
        let line = try await hosts.must("rota cluster invite --role client")
        #expect(
            try await hosts.must("echo \(token) | \(line) -q && rota job list -o name", on: "d")
                == "job/count"
        )

        // Without masters, the local doctor passes on c, whose node still runs, but fails on a.
        for host in ["a", "b"] { try await hosts.stop("master", on: host) }
        let local = "rota doctor --local --config-folder etc"
        try await hosts.must(local, on: "c")
        #expect(
            try await hosts.type(local).out.contains(
                "FAIL  members      the member does not respond"
            )
        )
        // The doctor reports an invalid setting with its file and line.
        let wrong = try await hosts.type("sed -i '1i tag = fast' etc/node.conf; \(local)", on: "c")
        #expect(wrong.code == 1 && wrong.out.contains("etc/node.conf:1: --tag is \"fast\""))
    }

    @Test func `refuse an untrusted certificate, and commands that would split a cluster`()
        async throws
    {
        let hosts = try await TestHosts()
        let other = try await TestHosts()
        let line = try await hosts.must("rota cluster invite") + " " + hosts.place("b")
        // The same invitation, but with the address of the other cluster's master.
        let misled = line.replacing(":\(hosts.port(of: "a"))/", with: ":\(other.port(of: "a"))/")
        let store = "sqlite://\(other.folder)/a/data/store.db"
        // Each row has a command that must fail on b, and a part of its error message.
        let refusals = [
            misled: "does not belong to the cluster that issued the invitation",
            // The invitation's signature covers its role, so this makes the signature invalid.
            line.replacing("node", with: "master"): "is for another cluster",
            line.replacing("--name b", with: "--name a-master"): "already exists at",
            "\(line) --store \(store)": "is not the cluster's store",
            "rota-master init \(hosts.place("b")) --store \(store)": "already uses this store",
            "cd ../a && rota-master init \(hosts.place("b"))": "is already set up",
            "cd \(other.folder)/a && \(line)": "belongs to another cluster",
            "rota status --authority-file ../a/etc/authority.pem "
                + "--url https://127.0.0.1:\(other.port(of: "a"))": "certificate is not trusted",
        ]
        for (command, sentence) in refusals {
            let output = try await hosts.type(command, on: "b")
            #expect(output.code != 0 && output.err.contains(sentence), "\(command): \(output.err)")
        }
        // None of the refused commands has left the cluster key on b.
        try await hosts.must("test ! -e etc/cluster.key", on: "b")

        // A server with a valid certificate of another cluster now listens at b's address.
        try await hosts.start("node", on: "a")
        try await hosts.must(
            "\(line) && cat \(other.folder)/a/etc/authority.pem >>etc/authority.pem",
            on: "b"
        )
        try await hosts.must(
            "echo tls-certificate=\(other.folder)/a/data/master/certificate.pem >>etc/node.conf",
            on: "b"
        )
        try await hosts.start("node", on: "b")
        try await eventually("master and node refuse it") {
            let refused = try await hosts.type("rota doctor -o jsonl | grep 'b is not trusted'").out
            return ["a", "a-master"].allSatisfy { refused.contains("\"member\":\"\($0)\"") }
        }
    }

    @Test func `renew their certificates under load, and no request fails`() async throws {
        let hosts = try await TestHosts(settings: "tls-lifetime = 12s")
        try await hosts.start("node", on: "a")
        try await hosts.must("rota job add hello --shell 'echo hi' && rota job run hello --wait")
        let port = hosts.port(of: "a")
        // Send requests until master and node have together installed ten certificates, by when
        // the first ones have expired. Each round makes ten requests to each of the two ports.
        let requests = try await hosts.must(
            """
            for round in $(seq 2000); do
                rota run logs hello | grep -q hi || exit 1
                curl -fsS -H 'Connection: close' --cacert etc/authority.pem --fail-early \
                    'https://127.0.0.1:{\(port),\(port + 1)}/healthz?[1-10]' || exit 1
                [ $(cat *.log | grep -c certificate.installed) -lt 10 ] || exit 0
            done
            exit 1
            """
        )
        let answers = requests.split(separator: "\n")
        #expect(!answers.isEmpty && answers.count.isMultiple(of: 20), "each round has twenty")
    }

    @Test func `remove the last node permanently, with its run and its key`() async throws {
        let hosts = try await TestHosts()
        try await hosts.join("b")
        try await hosts.join("c", as: "master")
        let stale = try await hosts.must("rota cluster invite")
        try await hosts.must("rota job add long --shell 'echo up; sleep 300' && rota job run long")
        try await requireEventually { try await hosts.type("rota run logs long").out == "up" }
        // Exit code 5 is a conflict, since b is still running, and 3 means not found.
        #expect(try await hosts.type("rota node rm b --yes").code == 5)
        #expect(try await hosts.type("rota node rm nobody --yes").code == 3)
        try await hosts.stop("node", on: "b", by: SIGKILL)
        try await hosts.must("kill $(cat data/node/runner/pid)", on: "b")
        try await requireEventually {
            try await hosts.type("rota node list").out.contains("failed")
        }

        #expect(try await hosts.must("rota node rm b --yes").contains("1 open run closed as lost"))
        // The removal has replaced key 1, which b knows.
        #expect(try await hosts.must("rota cluster key list -o name") == "key/2")
        #expect(
            try await hosts.must("rota cluster status -o name || true")
                == "node/a-master\nnode/c-master"
        )
        #expect(try await hosts.type("rota run logs long").err.contains("is not in the cluster"))
        try await hosts.must("rota-master token create --config etc/master.conf --name li >token")
        try await eventually("the other master's gossip holds nobody to be dead") {
            let metrics =
                "curl -fsS --cacert etc/authority.pem --oauth2-bearer $(cat token) "
                + "https://127.0.0.1:\(hosts.port(of: "c"))/metrics"
            return try await hosts.type(metrics + " | grep 'state=\"left\"} 1'").code == 0
        }

        let back = try await hosts.type("timeout 20 rota-node --config etc/node.conf", on: "b")
        #expect(back.code == 1 && back.err.contains("b was removed"))
        // An invitation from before the removal no longer works, but a new one does.
        #expect(try await hosts.type("\(stale) \(hosts.place("b"))", on: "b").code == 1)
        try await hosts.join("b")
        try await hosts.must("rota job add again --shell true && rota job run again --wait")
    }
}
