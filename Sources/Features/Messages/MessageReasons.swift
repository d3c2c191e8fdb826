// Validation errors for the fields of channels and templates.

package import Vocabulary

extension Reasons {
    package static let messages = MessageReasons()
}

/// The catalogue of validation errors in channel and template specs.
package final class MessageReasons: Catalogue {
    package let userWithoutSecret = PlainSentence(
        "user-without-secret",
        "write both user and secret, or neither"
    )
    package let channelSecretExposed = Sentence<String, String>(
        "channel-secret-exposed",
        "everybody would see {name}; write {mark} in it"
    )
    package let addressInvalid = Sentence<String>(
        "address-invalid",
        "this is no address; write one such as {scheme}HOST:PORT"
    )
    package let secretReferenceInvalid = PlainSentence(
        "secret-place-invalid",
        """
        this is no place for a secret; write one such as secret:chat, in small letters, or \
        file:/etc/rota/secrets/chat
        """
    )
    package let replicaWithSecret = PlainSentence(
        "replica-with-secret",
        "everybody would see this address; write it without @ and ?, and use user and secret"
    )
    package let quotesNeeded = PlainSentence("quotes-needed", "write this in quotes")
    package let secretInMessage = Sentence<String>(
        "secret-in-message",
        "{{secret.{secret}}} would be seen here; remove it"
    )
    package let resultInTemplate = Sentence<String>(
        "result-in-template",
        "for {{{result}}}, write the template in its job"
    )
}
