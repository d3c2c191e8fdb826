// The errors of sending a message or saving a channel.

package import Vocabulary

extension Problems {
    package static let messages = MessageProblems()
}

/// The refusals of messages, channels, incidents and silences.
package final class MessageProblems: Catalogue {
    package let encryptedValueNotKept = PlainSentence(
        "seal-not-kept",
        """
        a sealed value stays only in its own cluster, with its own url, headers and body, and \
        with no less TLS; write it again, or file:PATH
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
        "Message {id} is still on its way.",
        hint: "rota message show {id}"
    )
    package let messageTextNotKept = ProblemType<String>(
        "message-text-not-kept",
        .conflict,
        "The text of message {id} is not kept, so it cannot be sent again."
    )
    package let alertNotRepeatable = ProblemType<String>(
        "alert-not-repeatable",
        .conflict,
        "Sent again, this alert would open an incident at {channel} that nothing closes.",
        hint: "rota channel test {channel}"
    )
    package let noOpenIncident = ProblemType<String>(
        "no-open-incident",
        .notFound,
        "No incident {id} is open.",
        hint: "rota incident list"
    )
    package let silenceSubjectWrong = PlainSentence(
        "silence-subject-wrong",
        "write a job or node, or how their names begin and then *"
    )
    package let silenceDurationInvalid = PlainSentence(
        "silence-term-wrong",
        "write a duration from 1s to 90d"
    )
    package let inlineSecretWithStoredURL = PlainSentence(
        "seal-beside-stored-url",
        """
        whoever sets the secret in url could have this sent to themselves; store it as a secret \
        too, and write secret:NAME
        """
    )
}
