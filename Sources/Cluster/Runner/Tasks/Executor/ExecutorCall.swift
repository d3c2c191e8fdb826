// The requests by which one run is started, read and killed at an XXL-JOB executor.
//
// XXL-JOB is another scheduler; its executors are application processes that take jobs over HTTP.

internal import Documents
internal import HTTPClient
internal import LockLease
internal import Platform
internal import Vocabulary

/// Implements the scheduler's (admin's) side of the XXL-JOB protocol, versions 2.2 to 3.4.
struct ExecutorCall: Sendable {
    struct Executor: Sendable {
        let address: String
        /// The access token with which the executor registered, and which it expects in requests.
        let token: String
    }

    let task: ExecutorTask
    /// The candidate executors, in the order in which they are tried.
    let executors: [Executor]
    private let shard: Shard
    private let param: Value
    /// The number by which XXL-JOB identifies the job.
    private let job: Value
    /// The number by which XXL-JOB identifies the run and its log.
    private let log: Value
    private let time = Value.integer(SystemClock.wall.unixMilliseconds)
    private let addresses: AddressRule?
    private let http: any HTTPSending

    init(_ task: ExecutorTask, in context: TaskContext) throws(SpawnError) {
        let order = context.order
        let grant = order.grant
        let jobID = task.jobID(of: grant.key.job)
        (self.task, shard) = (task, grant.key.shard)
        (addresses, http) = (context.addresses, context.http)
        (job, log) = (.of(jobID), .integer(ExecutorTask.logID(of: grant.run)))
        let ownParam = grant.inputs[ExecutorTask.paramInput].map(Value.string)
        param = if let ownParam { ownParam } else { try order.filling(.string(task.param)) }
        let all = Self.executors(in: grant.inputs)
        guard !all.isEmpty else {
            throw .forbidden("no executor of \(task.app) is registered; see rota worker list")
        }
        let first =  // The index of the executor to try first, modulo their number.
            switch task.pick {
            case _ where shard != .whole: shard.index - 1
            case .first, .idle: 0
            case .last: all.count - 1
            case .round: Int(grant.fence.rawValue)  // The fence rises with each run of the job.
            case .hash: jobID
            }
        executors = all.indices.map { all[(first + $0) % all.count] }
    }

    /// The registered executors by address; a run may ask for only some of them.
    private static func executors(in inputs: [String: String]) -> [Executor] {
        // Addresses are compared in pieces, so that a trailing slash makes no difference.
        let requested = inputs[ExecutorTask.addressesInput]?.split(separator: ",").map {
            $0.trimmed.split(separator: "/")
        }
        let json = Array((inputs[ExecutorTask.executorsInput] ?? "").utf8)
        let tokensByAddress = JSON.parseIfValid(json)?.object ?? [:]
        return tokensByAddress.map { Executor(address: $0, token: $1.string ?? "") }
            .filter { requested?.contains($0.address.split(separator: "/")) ?? true }
            .sorted { $0.address < $1.address }
    }

    /// The first executor that responds, or the first idle one if the task requires that.
    func choose() async -> Executor? {
        var fallbacks: [(executor: Executor, isFromExecutor: Bool)] = []
        for executor in executors {
            if task.pick == .idle {
                if await send("idleBeat", to: executor).isSuccess { return executor }
                continue
            }
            // `beat` is a liveness check. Accept any JSON; a refused run then gives the cause.
            let response = await send("beat", to: executor)
            if response.body != .null { return executor }
            // A non-JSON response (no `beat` there, or a proxy) counts if no executor does better.
            if response.status != nil { fallbacks.append((executor, response.isFromExecutor)) }
        }
        return (fallbacks.first(where: \.isFromExecutor) ?? fallbacks.first)?.executor
    }

    /// Starts the run; overlap is decided by the store, and the timeout is enforced by the runner.
    func run(at executor: Executor) async -> ExecutorResponse {
        await send(
            "run",
            to: executor,
            [
                "jobId": job, "executorHandler": .string(task.handler), "executorParams": param,
                "executorBlockStrategy": "SERIAL_EXECUTION", "executorTimeout": 0, "logId": log,
                "logDateTime": time, "glueType": "BEAN", "glueSource": "", "glueUpdatetime": 0,
                "broadcastIndex": .of(shard.index - 1), "broadcastTotal": .of(shard.count),
            ]
        )
    }

    /// The log from `line` on, counted from 1; `logDateTim` is XXL-JOB's own spelling.
    func read(from line: Int, at executor: Executor) async -> ExecutorResponse {
        let query: Value = ["logId": log, "logDateTim": time, "fromLineNum": .of(line)]
        return await send("log", to: executor, query)
    }

    func send(_ path: String, to executor: Executor, _ body: Value? = nil) async -> ExecutorResponse
    {
        let url = executor.address + (executor.address.hasSuffix("/") ? "" : "/") + path
        var call = HTTPCall(
            method: "POST",
            url: url,
            headers: [("Content-Type", "application/json")],
            body: JSON.bytes(body ?? ["jobId": job]),
            timeout: .seconds(6),
            connectTimeout: .seconds(3),
            proxy: .none
        )
        if !executor.token.isEmpty { call.headers.append(("XXL-JOB-ACCESS-TOKEN", executor.token)) }
        call.addresses = addresses
        call.isSentOnce = path == "run"
        do throws(HTTPClientError) {
            return ExecutorResponse(.success(try await http.send(call)))
        } catch {
            return ExecutorResponse(.failure(error))
        }
    }
}
