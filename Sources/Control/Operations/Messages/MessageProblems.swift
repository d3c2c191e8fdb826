// The errors of sending a message or saving a channel.

package import Vocabulary

extension Problems {
    package static let messages = MessageProblems()
}

/// The errors of requests about messages, channels, incidents and silences.
package final class MessageProblems: Catalogue {
    package let encryptedValueNotKept = PlainSentence(
        "seal-not-kept",
        """
        the channel's stored secret cannot be reused: the encrypted value can be kept only in the \
        same cluster, with the same url, headers and body, and without weakening TLS; enter the \
        value again, or use file:PATH
        """
    )
    package let nothingSent = ProblemType<String>(
        "nothing-sent",
        .fieldInvalid,
        "Nothing was sent: {why}."
    )
    package let messageStillSending = ProblemType<String>(
        "message-on-its-way",
        .conflict,
        "Message {id} is still being sent, so it cannot be resent yet.",
        hint: "rota message show {id}"
    )
    package let messageTextNotKept = ProblemType<String>(
        "message-text-not-kept",
        .conflict,
        "The text of message {id} was not stored, so it cannot be sent again."
    )
    package let alertNotRepeatable = ProblemType<String>(
        "alert-not-repeatable",
        .conflict,
        """
        Resending this alert would open an incident in {channel} that would never be closed, \
        because Rota sends no recovery notice for a resent alert.
        """,
        hint: "rota channel test {channel}"
    )
    package let noOpenIncident = ProblemType<String>(
        "no-open-incident",
        .notFound,
        "There is no open incident {id}.",
        hint: "rota incident list"
    )
    package let silenceSubjectWrong = PlainSentence(
        "silence-subject-wrong",
        "expected names or patterns of jobs or nodes, separated by commas, in at most 1000 bytes"
    )
    package let silenceDurationInvalid = PlainSentence(
        "silence-term-wrong",
        "expected a duration from 1s to 90d"
    )
    package let inlineSecretWithStoredURL = PlainSentence(
        "seal-beside-stored-url",
        """
        the channel's url comes from a stored secret, so anyone who can change that secret could \
        have this credential sent to their own server; store the credential as a secret too, and \
        use secret:NAME
        """
    )
}
