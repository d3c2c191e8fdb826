internal import API
internal import CronEval
internal import Documents
internal import HTTPService
internal import LogSink
internal import Manifests
internal import Messages
internal import Operations
internal import Platform
internal import Vocabulary
internal import Workers

/// A limit, as published by `GET /v1` and in `docs/reference/limits.md`.
///
/// Each amount is taken from the constant that enforces the limit. A test compares the page with
/// this list.
package struct PublishedLimit: Equatable, Sendable {
    /// The limit's name, which ends in `_bytes` for a size.
    package let name: String
    package let amount: Int

    private init(_ name: String, _ amount: Int) {
        self.name = name
        self.amount = amount
    }

    /// All limits of a master with these rates, in the order of the manual.
    package static func all(tokenRate: Int, tenantRate: Int, burst: Duration) -> [Self] {
        let rates = [
            Self("token_rate", tokenRate), Self("tenant_rate", tenantRate),
            Self("burst_seconds", Int(burst.components.seconds)),
        ]
        return [
            rates, ofRequests, ofResponses, ofEdits, ofJobs, ofRuns, ofTimers, ofMessages,
            ofWorkers,
        ]
        .flatMap(\.self)
    }

    private static let connections = HTTPServerSettings().maximumConnections
    private static let streams = ConnectionShares.Use.stream.table(among: connections)
    private static let requests = ConnectionShares.Use.request.table(among: connections)

    private static let ofRequests = [
        Self("connections", connections),
        Self("streams", streams.tenantLimit),
        Self("token_streams", streams.callerLimit),
        Self("tenant_requests", requests.tenantLimit),
        Self("token_requests", requests.callerLimit),
        Self("header_bytes", HTTPServerSettings().maximumHeader),
        Self("body_bytes", HTTPServerSettings().maximumBody),
        Self("document_depth", DocumentLimits.depth),
        Self("document_values", DocumentLimits.values),
    ]

    private static let ofResponses = [
        Self("page", PageLimits.items),
        Self("page_bytes", PageLimits.bytes),
        Self("unpaged_jobs_bytes", Limits.unpagedJobsBytes),
        Self("scraped_jobs", Metric.jobLimit),
        Self("faults", Problem.errorLimit),
        Self("fault_bytes", Problem.textBytes),
    ]

    private static let ofEdits = [
        Self("manifests", Limits.manifestEntries),
        Self("commit_bytes", Limits.commitBytes),
        Self("crontab_lines", Limits.crontabLines),
        Self("crontab_bytes", Limits.crontabBytes),
        Self("chain_jobs", JobGraph.limit),
        Self("graph_bytes", Limits.graphBytes),
        Self("calendar_entries", Limits.calendarEntries),
        Self("icalendar_bytes", ICalendar.Limits.bytes),
    ]

    private static let ofJobs = [
        Self("description_bytes", Limits.documentDescriptionBytes),
        Self("owner_bytes", Limits.ownerBytes),
        Self("labels", Limits.labels),
        Self("label_bytes", Limits.labelBytes),
        Self("schedule_bytes", Limits.scheduleBytes),
        Self("where_tags", Limits.tags),
        Self("where_nodes", Limits.nodes),
        Self("parameters", Limits.jobParameters),
        Self("parameter_bytes", JobParameter.valueBytes),
        Self("multiline_parameters", JobParameter.multilineLimit),
        Self("multiline_bytes", JobParameter.multilineBytes),
        Self("shards", Sharding.limit),
        Self("secrets", Limits.secrets),
        Self("command_bytes", Limits.commandBytes),
        Self("arguments", Limits.arguments),
        Self("files_bytes", TaskFile.Limits.bytes),
        Self("files", TaskFile.Limits.count),
        Self("file_name_bytes", TaskFile.Limits.nameBytes),
        Self("file_depth", TaskFile.Limits.depth),
        Self("input_bytes", Limits.inputBytes),
        Self("variables", Limits.environmentEntries),
        Self("variable_bytes", Limits.environmentBytes),
        Self("http_url_bytes", Limits.urlBytes),
        Self("http_headers", Limits.headers),
        Self("http_header_bytes", Limits.headerBytes),
        Self("http_body_bytes", Limits.bodyBytes),
        Self("sql_statement_bytes", Limits.statementBytes),
        Self("sql_parameters", Limits.parameters),
        Self("sql_parameter_bytes", Limits.parameterBytes),
    ]

    private static let ofRuns = [
        Self("filled_bytes", TaskTemplate.byteLimit),
        Self("secret_bytes", SecretFile.byteLimit),
        Self("run_secrets_bytes", SecretMask.byteLimit),
        Self("results", ProgressLine.resultLimit),
        Self("result_bytes", ProgressLine.textLimit),
        Self("passed_results_bytes", InputName.resultByteLimit),
        Self("backfill_instants", BackfillOptions.maximumLimit),
        Self("waiting_starts", WaitingStarts.limit),
    ]

    private static let ofTimers = [
        Self("timer_key_bytes", TimerKey.byteLimit),
        Self("timer_bytes", TimerData.byteLimit),
        Self("timer_batch", TimerBatchRequest.limit),
        Self("hook_bytes", TimerData.hookByteLimit),
        Self("hook_log_entries", HookLog.entryLimit),
    ]

    private static let ofMessages = [
        Self("recipients", Mailing.recipientLimit),
        Self("template_text_bytes", TemplateParts.textBytes),
        Self("message_text_bytes", Limits.messageTextBytes),
        Self("message_parameters", Limits.messageParameters),
        Self("message_parameter_bytes", Limits.messageParameterBytes),
        Self("message_rows_bytes", MessageTask.rowBytes),
        Self("message_bytes", Mailing.byteLimit),
        Self("request_messages_bytes", Mailing.requestBytes),
        Self("run_messages_bytes", Mailing.runBytes),
        Self("run_messages", ChannelQueue.limit),
        Self("alert_bytes", AlertRenderer.byteLimit),
        Self("audience_bytes", Incident.audienceBytes),
        Self("windows", TenantLimit.windows.count),
        Self("silences", TenantLimit.silences.count),
        Self("channel_body_bytes", Channel.bodyBytes),
        Self("channel_field_bytes", Channel.fieldBytes),
    ]

    private static let ofWorkers = [
        Self("payload_bytes", WorkerTask.payloadBytes),
        Self("filled_payload_bytes", WorkerTask.filledPayloadBytes),
        Self("report_bytes", WorkReport.byteLimit),
        Self("declared_jobs", Limits.declaredJobs),
        Self("declared_bytes", Limits.declaredBytes),
        Self("apps", TenantLimit.apps.count),
        Self("app_workers", WorkerTableUsage.appLimit),
        Self("tenant_workers", WorkerTableUsage.tenantLimit),
        Self("drains", TenantLimit.drains.count),
        Self("executors", TenantLimit.executors.count),
        Self("unread_bytes", ForeignJobService.ignoredBytesLimit),
    ]
}
