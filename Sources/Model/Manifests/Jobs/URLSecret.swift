// The names by which a job refers to a password taken from a third-party client's URL.

/// The secret that holds a job's URL password, and is created and deleted with the job.
package enum URLSecret {
    package static let variable = "URL_PASSWORD"
    package static let template = "{{secret.\(variable)}}"

    package static func name(of job: String) -> String { "url-password/" + job }
}
