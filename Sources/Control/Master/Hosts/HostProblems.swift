// The errors of inviting and removing members, and of changing keys.

package import Vocabulary

extension Problems {
    package static let hosts = HostProblems()
}

/// The refusals of members and keys.
package final class HostProblems: Catalogue {
    package let memberToForgetPresent = ProblemType<String>(
        "member-to-forget-present",
        .conflict,
        "{member} is in the cluster; stop it before it is forgotten.",
        hint: "rota cluster status"
    )
    package let noKey = PlainProblemType("no-key", .unavailable, "No key.")
    package let keyNotEverywhere = ProblemType<String, [Reason]>(
        "key-not-everywhere",
        .conflict,
        """
        Key {key} is not on every member that is there: {members}. They could not read what the \
        others seal with it.
        """,
        hint: "rota cluster key list, until none lacks it"
    )
    package let keyStillEncrypts = ProblemType<String, [Reason]>(
        "key-still-seals",
        .conflict,
        "Key {key} may still be sealed with by {members}.",
        hint: "rota cluster key list, until none does"
    )
    package let keyHolder = Sentence<NodeName, Bool>(
        "key-holder",
        "{member}[[{is_silent} (no answer)]]"
    )
    package let noSuchKey = ProblemType<String, String?>(
        "no-such-key",
        .notFound,
        "There is no key {key}[[; there are {keys}]].",
        hint: "rota cluster key list"
    )
    package let keyNumberInvalid = ProblemType<String>(
        "key-number-invalid",
        .badRequest,
        "{value} is no key; a key is a number from 1 to 255.",
        hint: "rota cluster key list"
    )
    package let keysChanging = PlainProblemType(
        "keys-changing",
        .unavailable,
        "Others change the keys at this moment.",
        hint: "rota cluster key list"
    )
    package let keysNotReceived = PlainProblemType(
        "keys-not-given",
        .unavailable,
        "This master was not given the cluster's present keys.",
        hint: "the same through another master, or its log: keys.lacking, keys.refused"
    )
    package let keyInUse = ProblemType<String>(
        "key-in-use",
        .conflict,
        "Key {key} is in use: every packet is sealed with it.",
        hint: "rota cluster key add, then use the new one"
    )
    package let tooManyKeys = ProblemType<Int, String>(
        "too-many-keys",
        .conflict,
        "There are {limit} keys, which is the most.",
        hint: "rota cluster key rm {oldest}"
    )
    package let noAuthority = PlainProblemType(
        "no-authority",
        .conflict,
        "This cluster has no authority by which an invited host could recognise it.",
        hint: "rota-master authority generate --help"
    )
    package let authorityKeyMissing = PlainProblemType(
        "authority-key-missing",
        .conflict,
        "This master has not got the authority's key.",
        hint: "another master, or set tls-authority-key"
    )
    package let joinTooLarge = PlainProblemType(
        "join-too-large",
        .tooLarge,
        "Send a ticket and names, in 4096 bytes at most."
    )
    package let memberNameTaken = ProblemType<NodeName, String>(
        "member-name-taken",
        .nameTaken,
        "A member called {member} is there already, at {address}.",
        hint: "the same with --name NAME"
    )
    package let publicKeyInvalid = PlainProblemType(
        "public-key-invalid",
        .badRequest,
        "public_key is no public key in PEM."
    )
    package let memberStillActive = ProblemType<NodeName, Bool>(
        "member-still-there",
        .conflict,
        """
        {member} [[{is_gossiping}is in the cluster||still renews its session in the store]]. Stop \
        it first; a host that has just died is given up within seconds.
        """,
        hint: "on its host: systemctl disable --now rota-node rota-master"
    )
    package let removedKeyStillValid = ProblemType<NodeName, [Reason]>(
        "removed-key-holds",
        .conflict,
        "{member} is removed, but its key still holds: the new one waits for {members}.",
        hint: "rota doctor, then rota node rm {member} again"
    )
    package let removalInterrupted = ProblemType<NodeName>(
        "removal-cut-short",
        .unavailable,
        "The removal was cut short.",
        hint: "rota node rm {member}"
    )
}
