package rota;

/** What a job calls, for code that prefers a lambda to {@link RotaJob}. */
@FunctionalInterface
public interface Handler {
    /**
     * Does all the work of one run, in a thread of its own; a kill or a timeout interrupts that.
     *
     * @param run it has succeeded when this returns
     * @throws Exception {@link Skip}, or anything else to fail the run
     */
    void handle(Run run) throws Exception;
}
