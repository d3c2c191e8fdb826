// Sending without a runner.

internal import HTTPClient
package import Messages
internal import Vocabulary

extension Delivery {
    /// One try from this process, which reads no secret from a file and starts no program.
    ///
    /// `addresses`: As `--task-addresses` has it.
    package func sendFromHere(reaching addresses: String) async -> Attempt {
        guard let rule = ifValid({ try AddressRule(addresses) }) else {
            return Attempt(.later, "--task-addresses cannot be read")
        }
        let host = TaskHost(secrets: SecretResolver(folders: []), addresses: rule)
        return await Sender(host: host, mailer: nil).send(self)
    }
}
