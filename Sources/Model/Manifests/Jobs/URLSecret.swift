// How a job names the password that was in a foreign client's URL.

/// The secret that belongs to such a job, and comes and goes with it.
package enum URLSecret {
    package static let variable = "URL_PASSWORD"
    package static let template = "{{secret.\(variable)}}"

    package static func name(of job: String) -> String { "url-password/" + job }
}
