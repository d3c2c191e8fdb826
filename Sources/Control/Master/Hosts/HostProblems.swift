// The errors of inviting and removing members, and of changing keys.

package import Vocabulary

extension Problems {
    package static let hosts = HostProblems()
}

/// The errors of requests that invite or remove members, or rotate the cluster's encryption keys.
package final class HostProblems: Catalogue {
    package let memberToForgetPresent = ProblemType<String>(
        "member-to-forget-present",
        .conflict,
        """
        Cannot forget {member} (withhold the new key from it) while it is in the cluster; stop it \
        first.
        """,
        hint: "rota cluster status"
    )
    package let noKey = PlainProblemType(
        "no-key",
        .unavailable,
        "The cluster has no encryption key."
    )
    package let keyNotEverywhere = ProblemType<String, [Reason]>(
        "key-not-everywhere",
        .conflict,
        """
        Key {key} has not reached these members yet: {members}. They could not read data encrypted \
        with it.
        """,
        hint: "rota cluster key list, until every member has the key"
    )
    package let keyStillEncrypts = ProblemType<String, [Reason]>(
        "key-still-seals",
        .conflict,
        "Key {key} may still be used for encryption by {members}.",
        hint: "rota cluster key list, until no member uses the key"
    )
    package let keyHolder = Sentence<NodeName, Bool>(
        "key-holder",
        "{member}[[{is_silent} (no response)]]"
    )
    package let noSuchKey = ProblemType<String, String?>(
        "no-such-key",
        .notFound,
        "There is no key {key}[[; the keys are {keys}]].",
        hint: "rota cluster key list"
    )
    package let keyNumberInvalid = ProblemType<String>(
        "key-number-invalid",
        .badRequest,
        "{value} is not a valid key number; expected 1 to 255.",
        hint: "rota cluster key list"
    )
    package let keysChanging = PlainProblemType(
        "keys-changing",
        .unavailable,
        "Another change to the cluster's encryption keys is in progress.",
        hint: "rota cluster key list"
    )
    package let keysNotReceived = PlainProblemType(
        "keys-not-given",
        .unavailable,
        "This master has not received the cluster's current keys.",
        hint: "Try another master, or search this master's log for keys.lacking and keys.refused"
    )
    package let keyInUse = ProblemType<String>(
        "key-in-use",
        .conflict,
        "Key {key} is in use: members encrypt their gossip with it.",
        hint: "rota cluster key add, then switch to the new key with rota cluster key use"
    )
    package let tooManyKeys = ProblemType<Int, String>(
        "too-many-keys",
        .conflict,
        "The cluster already has the maximum of {limit} keys.",
        hint: "rota cluster key rm {oldest}"
    )
    package let noAuthority = PlainProblemType(
        "no-authority",
        .conflict,
        "This cluster has no certificate authority, which invited hosts need in order to trust it.",
        hint: "rota-master authority generate --help"
    )
    package let authorityKeyMissing = PlainProblemType(
        "authority-key-missing",
        .conflict,
        "This master does not have the certificate authority's private key.",
        hint: "Try another master, or set tls-authority-key"
    )
    package let joinTooLarge = PlainProblemType(
        "join-too-large",
        .tooLarge,
        """
        The join request is too large; the invitation's ticket and the member names must fit in \
        4096 bytes.
        """
    )
    package let joinTokenRefused = ProblemType<String>(
        "join-token-refused",
        .notAllowed,
        "The join token {name} was revoked, or is not valid for this cluster.",
        hint: "rota cluster join-token list"
    )
    package let joinTokenExpired = ProblemType<String, Instant>(
        "join-token-expired",
        .notAllowed,
        "The join token {name} expired at {time}.",
        hint: "rota cluster join-token create --help"
    )
    package let tagsNotAllowed = ProblemType<String, [String]>(
        "tags-not-allowed",
        .badRequest,
        "The join token {name} does not allow these tags: {tags}.",
        hint: "Remove them from the command and from node.conf, or use another token"
    )
    package let noSuchJoinToken = ProblemType<String>(
        "no-such-join-token",
        .notFound,
        "There is no join token {name}.",
        hint: "rota cluster join-token list"
    )
    package let joinTokenExists = ProblemType<String>(
        "join-token-exists",
        .nameTaken,
        "A join token named {name} already exists, and its secret cannot be shown again.",
        hint: "Choose another name, or revoke it: rota cluster join-token rm {name}"
    )
    package let joinTokenNameInvalid = ProblemType<String>(
        "join-token-name-invalid",
        .badRequest,
        "{name} is not a valid name for a join token.",
        hint: "Use up to 63 of a-z, 0-9 and -, beginning with a letter"
    )
    package let joinAddressInvalid = ProblemType<String, Int>(
        "join-address-invalid",
        .badRequest,
        "Cannot use the address {address}; expected up to {limit} of the form HOST:PORT."
    )
    package let joinAddressNotCertified = ProblemType<String>(
        "join-address-not-certified",
        .conflict,
        "This master's certificate is not valid for {host}, so hosts could not join there.",
        hint: "Add tls-name = {host} to each master.conf, and restart the masters"
    )
    package let memberNameTaken = ProblemType<NodeName, String>(
        "member-name-taken",
        .nameTaken,
        "A member named {member} already exists at {address}.",
        hint: "choose another name: repeat the same command with --name NAME"
    )
    package let publicKeyInvalid = PlainProblemType(
        "public-key-invalid",
        .badRequest,
        "public_key is not a PEM-encoded public key."
    )
    package let memberStillActive = ProblemType<NodeName, Bool>(
        "member-still-there",
        .conflict,
        """
        {member} [[{is_gossiping}is in the cluster||still renews its session in the store]]. Stop \
        it first; if its host has just died, retry in a few seconds.
        """,
        hint: "on its host: systemctl disable --now rota-node rota-master"
    )
    package let removedKeyStillValid = ProblemType<NodeName, [Reason]>(
        "removed-key-holds",
        .conflict,
        """
        {member} was removed, but the cluster key that it holds is still valid, because these \
        members have not switched to the new key yet: {members}.
        """,
        hint: "rota doctor, then rota node rm {member} again"
    )
    package let removalInterrupted = ProblemType<NodeName>(
        "removal-cut-short",
        .unavailable,
        "The member's removal was interrupted; repeat the command to finish it.",
        hint: "rota node rm {member}"
    )
}
