package rota.boot;

import java.util.Optional;
import java.util.function.Supplier;
import rota.Connection;
import rota.Jobs;
import rota.PayloadMapper;
import rota.Timers;

/** The bean that sets timers and starts jobs with the application's properties and JSON mapper. */
public final class RotaClient {
    /** Empty without a token, so that only a request fails, and not the context. */
    final Supplier<Optional<Connection>> connection;
    final Optional<PayloadMapper> mapper;

    RotaClient(Supplier<Optional<Connection>> connection, Optional<PayloadMapper> mapper) {
        this.connection = connection;
        this.mapper = mapper;
    }

    /**
     * {@return the timers of a job}
     *
     * @param job the name that {@code rota job list} shows
     */
    public Timers timers(String job) {
        Timers timers = connection.get().map(own -> new Timers(job, own)).orElse(new Timers(job));
        return mapper.map(timers::mapper).orElse(timers);
    }

    /** {@return what starts the application's jobs} */
    public Jobs jobs() {
        return connection.get().map(Jobs::new).orElseGet(Jobs::new);
    }
}
