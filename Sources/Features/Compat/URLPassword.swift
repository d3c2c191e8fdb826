// A password in a client's URL, which no job may show.

internal import HTTPService
internal import Imports
internal import LockLease
internal import Operations
internal import Vocabulary

/// Turns `user:password@` into `credentials`, and a secret that belongs to the job.
struct URLPassword {
    /// Stands for the password in answers; sent back, it keeps the secret as it is.
    private static let mask = "xxxxx"

    /// The URL without user and password, and as clients get it back.
    let bare: String
    let masked: String
    private let user: String
    private let password: String

    /// `nil` if `text` has no password.
    init?(in text: String?) {
        var url = ForeignURL(text ?? "")
        guard let info = url.userInfo.take(), let colon = info.firstIndex(of: ":") else {
            return nil
        }
        user = PercentCoding.decode(info[..<colon])
        password = PercentCoding.decode(info[colon...].dropFirst())
        bare = url.text
        url.userInfo = "\(info[...colon])\(Self.mask)"
        masked = url.text
    }

    static func secret(of job: String) -> String { "url-password/" + job }

    /// `spec`, whose request goes to ``bare``, with the credentials.
    func completing(_ spec: Value, of job: String) -> Value {
        let credentials: Value = ["user": .verbatim(user), "password": "{{secret.PASSWORD}}"]
        return spec.setting(["http", "credentials"], to: credentials)
            .with(["secrets": ["PASSWORD": .string("secret:" + Self.secret(of: job))]])
    }

    /// Stores the password and has `adopt` store the job; if that fails, no new secret stays.
    func keep<Job>(
        for job: String,
        by member: CompatMember,
        as caller: Caller,
        while adopt: () async throws(Problem) -> Job
    ) async throws(Problem) -> Job {
        guard password != Self.mask else { return try await adopt() }
        let key = ObjectKey(tenant: caller.tenant, kind: .secret, name: Self.secret(of: job))
        let manifest: Value = [
            "kind": "secret", "name": .string(key.name), "spec": ["value": .string(password)],
        ]
        // A job that is refused must leave the present one its password.
        let adopted = try await member.operations.editor.current(key) == nil ? nil : adopt()
        _ = try await member.operations.apply([manifest], as: caller)
        if let adopted { return adopted }
        do { return try await adopt() } catch {
            await member.removePassword(of: job, as: caller)
            throw error
        }
    }
}

extension CompatMember {
    /// Deletes a job that came through an endpoint, with the password of its URL.
    func remove(_ job: ObjectRecord, as caller: Caller) async throws(Problem) {
        try await operations.removeAdopted(job, as: caller)
        await removePassword(of: job.key.name, as: caller)
    }

    /// Most jobs have none, and one that a job names is not removed.
    fileprivate func removePassword(of job: String, as caller: Caller) async {
        _ = try? await operations.remove(
            .secret,
            URLPassword.secret(of: job),
            expecting: .anything,
            as: caller,
            .once
        )
    }
}
