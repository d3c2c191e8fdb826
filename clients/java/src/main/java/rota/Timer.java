package rota;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * A timer as it is now.
 *
 * @param job the name of its job
 * @param key its own name
 * @param state {@code waiting}, {@code running}, {@code done}, {@code failed}, {@code cancelled} or
 *     {@code expired}
 * @param due the time that it was set for
 * @param payloadText its payload as JSON
 * @param attempts how many have begun
 * @param reason why it has failed, or is being retried
 * @param progress what its running handler has last reported
 * @param results what its last attempt has given to {@link Run#set}, once that has ended
 * @param resultsIncomplete whether results may be missing: they exceed 4 KiB, or the handler has
 *     ended with {@link AlreadyDone}
 */
public record Timer(
        String job, String key, String state, Instant due, Optional<String> payloadText,
        int attempts, Optional<String> reason, Optional<Progress> progress,
        Map<String, String> results, boolean resultsIncomplete) {
    /**
     * How far a handler is.
     *
     * @param percent from 0 to 100
     * @param text what it is at
     */
    public record Progress(int percent, String text) {}

    /** {@return whether no further attempt follows by itself} */
    public boolean isFinished() {
        return !state.equals("waiting") && !state.equals("running");
    }

    static Timer of(Wire.Timer view) {
        Optional<String> payload = Optional.ofNullable(view.payload_text())
                .or(() -> Optional.ofNullable(view.payload()).map(JsonWriter::write));
        return new Timer(view.job(), view.key(), view.state(), Instant.parse(view.due()), payload,
                view.attempts(), view.reason(), view.progress(), view.results().orElse(Map.of()),
                view.results_incomplete().orElse(false));
    }
}
