package rota;

/**
 * Is called around each handler and after its end, in that handler's thread.
 *
 * <p>The end is already on its way to the node, so a listener cannot change it or add to the run's
 * log. The run keeps its slot in the worker until the listeners have returned.
 */
public interface Listener {
    /**
     * Prepares the thread for a handler, for example with a logging context or a span.
     *
     * @param run its run
     * @return what is closed when the handler has ended and its exception is logged
     * @throws Exception to end the run as if the handler had thrown it, without calling that
     */
    default AutoCloseable around(Run run) throws Exception {
        return () -> {};
    }

    /**
     * The handler has returned.
     *
     * @param run its run
     */
    default void succeeded(Run run) {}

    /**
     * The handler has thrown {@link Skip} or {@link Later}.
     *
     * @param run its run
     * @param reason that of the skip
     */
    default void skipped(Run run, String reason) {}

    /**
     * The handler has thrown anything else, or has returned only after a node has cancelled it.
     *
     * @param run its run; {@link Run#isCancelled} tells a kill or a timeout
     * @param error what was thrown, or else a {@code CancellationException}
     */
    default void failed(Run run, Throwable error) {}
}
