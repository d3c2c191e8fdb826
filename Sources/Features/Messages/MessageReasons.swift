// Validation errors for the fields of channels and templates.

package import Vocabulary

extension Reasons {
    package static let messages = MessageReasons()
}

package final class MessageReasons: Catalogue {
    package let userWithoutSecret = PlainSentence(
        "user-without-secret",
        "only half of the mail login is set; write both user and secret, or neither"
    )
    package let channelSecretExposed = Sentence<String, String>(
        "channel-secret-exposed",
        "the {name} header would be visible to everyone; use {mark} for its credential"
    )
    package let addressInvalid = Sentence<String>(
        "address-invalid",
        "this is not a valid URL; write one such as {scheme}HOST:PORT"
    )
    package let secretReferenceInvalid = PlainSentence(
        "secret-place-invalid",
        """
        this is not a valid secret reference; write one such as secret:chat, in lower case, or \
        file:/etc/rota/secrets/chat
        """
    )
    package let replicaWithSecret = PlainSentence(
        "replica-with-secret",
        """
        this URL would be visible to everyone; write it without @ and ?, and put credentials in \
        the user and secret fields
        """
    )
    package let quotesNeeded = PlainSentence(
        "quotes-needed",
        "expected a string; write this in quotes"
    )
    package let secretInMessage = Sentence<String>(
        "secret-in-message",
        "{{secret.{secret}}} would be exposed here, in the text of a message; remove it"
    )
    package let resultInTemplate = Sentence<String>(
        "result-in-template",
        """
        a shared template cannot read job results; to use {{{result}}}, write the template inline \
        in its job
        """
    )
}
