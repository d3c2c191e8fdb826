package rota;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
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
            long began = System.nanoTime();
            long limit = Math.max(0, TimeUnit.MILLISECONDS.convert(timeout));
            long left = limit;
            for (long pause = 50; ; pause = Math.min(2 * pause, 1_000)) {
                String last;
                try {
                    Wire.Result found = connection.get().ask("work:result", start,
                            Math.max(1_000, Math.min(left, 5_000)), Wire.Result.class);
                    if (found.finished()) {
                        return new Result(found.state(), found.run(), found.reason(),
                                found.results().orElse(Map.of()),
                                found.results_incomplete().orElse(false));
                    }
                    last = "it is " + found.state();
                } catch (IOException | Refused error) {
                    if (error instanceof Refused refused && !refused.isAboutNode()) {
                        throw refused;
                    }
                    last = error.getMessage();
                }
                left = limit - (System.nanoTime() - began) / 1_000_000;
                if (left <= 0) {
                    throw new TimeoutException("job " + start.job() + " has no result after "
                            + limit + " ms (" + last + "); see: rota why " + start.job());
                }
                Thread.sleep(Math.min(pause, left));
            }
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
        String doubt = "job " + job + " may or may not have started; check its runs.";
        return new Started(connection.get().change("work:start", new Wire.Start(job, parameters),
                Map.of(), Wire.Started.class, doubt, true));
    }
}
