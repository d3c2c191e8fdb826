// Names for the secret into which Rota moves the password in a URL sent by a third-party client.

/// The secret that holds a job's URL password, and is created and deleted with the job.
package enum URLSecret {
    /// The name under which the job declares the secret in its `secrets` field.
    package static let variable = "URL_PASSWORD"
    package static let template = "{{secret.\(variable)}}"

    package static func name(of job: String) -> String { "url-password/" + job }
}
