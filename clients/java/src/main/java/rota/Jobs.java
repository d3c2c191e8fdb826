package rota;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Starts the application's jobs, on nodes from 0.4.0; any thread may use it. */
public final class Jobs {
    /**
     * How the last attempt has ended.
     *
     * @param state such as {@code succeeded}, {@code skipped} or {@code failed}
     * @param run its id
     * @param reason why it has ended so
     * @param results what the handler has given to {@link Run#set}
     * @param resultsIncomplete whether results may be missing, since the run's log was unreadable
     */
    public record Result(
            String state, Optional<String> run, Optional<String> reason,
            Map<String, String> results, boolean resultsIncomplete) {
        /** {@return whether the state is {@code succeeded}} */
        public boolean hasSucceeded() {
            return state.equals("succeeded");
        }
    }

    /** A start that a node has accepted. */
    public final class Started {
        private final Wire.Started start;

        private Started(Wire.Started start) {
            this.start = start;
        }

        /** {@return what its runs have as {@link Run#instant}} */
        public Instant instant() {
            return Instant.parse(start.instant());
        }

        /**
         * Waits until no further attempt follows, also while nodes are unavailable.
         *
         * @param timeout a node is asked at least once
         * @return the result, also of a failure
         * @throws TimeoutException if it has not finished by then; the job goes on
         * @throws InterruptedException if this thread is interrupted; the job goes on
         * @throws Refused if the start was cancelled, or the token is refused
         */
        public Result await(Duration timeout) throws InterruptedException, TimeoutException {
            Wire.Result found = connection.get().poll("work:result", start, Wire.Result.class,
                    timeout, result -> result.finished() ? null : "it is " + result.state(),
                    "job " + start.job(), "rota why " + start.job());
            return new Result(found.state(), found.run(), found.reason(),
                    found.results().orElse(Map.of()), found.results_incomplete().orElse(false));
        }
    }

    private final Supplier<Connection> connection;

    /** Reaches the nodes by {@link Connection#fromEnvironment}, once it is used. */
    public Jobs() {
        connection = Connection::fromEnvironment;
    }

    /**
     * Reaches the nodes by a connection of the application's own.
     *
     * @param connection a worker's token reaches the jobs of its app
     */
    public Jobs(Connection connection) {
        this.connection = () -> connection;
    }

    /**
     * Starts a job once, however many nodes have to be tried.
     *
     * @param job the name that {@code rota job list} shows
     * @param parameters values for the job's parameters
     * @return the start, to wait for
     * @throws Refused if the job is another app's or paused, or a parameter is wrong
     * @throws java.io.UncheckedIOException if no node answers; the job may have started
     */
    public Started start(String job, Map<String, String> parameters) {
        if (FakeCluster.active != null) {
            throw new IllegalStateException(
                    "a FakeCluster runs only timers; call the handler of " + job + " with test");
        }
        String doubt = "job " + job + " may or may not have started; check its runs.";
        return new Started(connection.get().change("work:start", new Wire.Start(job, parameters),
                Map.of(), Wire.Started.class, doubt, true));
    }
}
