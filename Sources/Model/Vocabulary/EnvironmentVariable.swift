/// Rota's own environment variables, except those of ``RunVariable``, which describe a run.
package enum EnvironmentVariable: String, CaseIterable, Sendable {
    case context = "ROTA_CONTEXT"
    case url = "ROTA_URL"
    case tenant = "ROTA_TENANT"
    case token = "ROTA_TOKEN"
    case tokenFile = "ROTA_TOKEN_FILE"
    case authorityFile = "ROTA_AUTHORITY_FILE"
    case image = "ROTA_IMAGE"
    case files = "ROTA_FILES"
    case consoleFolder = "ROTA_CONSOLE_FOLDER"
    case manualFolder = "ROTA_MANUAL_FOLDER"
    case testFaults = "ROTA_TEST_FAULTS"
    case testTimings = "ROTA_TEST_TIMINGS"
}
