package rota;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The documents of docs/reference/worker-protocol.md; components are named as their fields. */
final class Wire {
    private Wire() {}

    enum State { started, running, succeeded, skipped, failed, cancelled }

    record Poll(
            String app, long build, String worker, List<String> handlers, int free, int slots,
            long wait_ms) {}

    record Offers(List<Offer> runs) {}

    record Offer(
            String run, long fence, String job, String handler, String instant, int attempt,
            String shard, String key, Object payload, String timer, String deaf,
            String traceparent, String payload_text, String local_time, String time_zone,
            Integer retries_left, Guard guard) {

        /** An offer as nodes before 0.5.0 make it. */
        Offer(String run, long fence, String job, String handler, String instant, int attempt,
                String shard, String key, Object payload, String timer, String deaf,
                String traceparent, String payload_text, String local_time, String time_zone) {
            this(run, fence, job, handler, instant, attempt, shard, key, payload, timer, deaf,
                    traceparent, payload_text, local_time, time_zone, null, null);
        }
    }

    record Guard(String job, String instant) {}

    record Report(String app, long build, String worker, boolean leaving, List<Item> runs) {}

    record Item(
            String run, long fence, State state, long at, String text, String why, Long retry_ms,
            boolean payload_unreadable, boolean before_cancel, boolean postponed,
            boolean already_done) {}

    record Answer(long beat_ms, long lease_ms, Map<String, Entry> runs) {}

    record Entry(boolean go, String cancel, Long grace_ms, Boolean taken, Long lease_ms) {}

    record Job(String name, Map<String, Object> spec, List<String> formerly) {}

    record Declared(Optional<List<Outcome>> results, Optional<Long> repeat_ms) {}

    record Outcome(String name, String action, String detail, Optional<List<String>> warnings) {}

    record TimerChange(
            String key, String op, String at, String in, Object payload, String if_exists,
            String group) {}

    record TimerResults(List<TimerResult> items) {}

    record TimerResult(
            String result, String state, String run, Boolean unknown, Boolean repeated) {}

    record Timer(
            String job, String key, String state, String due, Object payload, String payload_text,
            int attempts, Optional<String> reason, Optional<rota.Timer.Progress> progress,
            Optional<Map<String, String>> results, Optional<Boolean> results_incomplete) {}

    record Start(String job, Map<String, String> parameters) {}

    record Started(String job, String instant) {}

    record Result(
            String state, boolean finished, Optional<String> run, Optional<String> reason,
            Optional<Map<String, String>> results, Optional<Boolean> results_incomplete) {}

    record Problem(String code, String detail, String hint, List<Fault> errors) {
        String text() {
            String sentence = detail.endsWith(".") ? detail : detail + ".";
            String place = errors == null || errors.isEmpty() ? null : errors.get(0).pointer();
            return (place == null ? "" : place + ": ")
                    + (sentence + " " + Objects.toString(hint, "")).strip();
        }
    }

    record Fault(String pointer) {}
}
