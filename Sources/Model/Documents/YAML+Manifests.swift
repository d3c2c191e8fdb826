// Manifests as people like to read them.

extension YAML {
    /// The order of a manifest's fields: what it is, when it runs, what it does, and how.
    package static let manifestOrder = [
        "kind", "tenant", "name", "id", "job", "uid", "version", "rev", "created", "updated",
        "updated_by", "spec", "status", "description", "owner", "labels", "schedule", "time_zone",
        "jitter", "dst", "gap", "calendar", "only", "except", "shift",
        "weekdays", "include", "exclude", "periods",
        "shell", "http", "sql", "worker", "executor", "ping", "app", "handler", "command", "argv",
        "url", "method", "headers", "body",
        "credentials", "tls", "redirects", "connect_timeout", "expect", "expect_body", "async",
        "connection", "password", "statement", "parameters", "once", "transaction", "row_limit",
        "directory", "environment", "input", "user", "umask", "nice", "limits", "memory", "cpu",
        "processes", "files", "file_size", "success", "leftovers", "secrets",
        "timeout", "kill_grace", "retries", "overlap", "misfire",
        "start_deadline", "catch_up_window", "node_loss", "store_loss", "where", "tags", "nodes",
        "route", "keep",
    ]
}
