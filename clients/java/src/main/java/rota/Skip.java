package rota;

/** Thrown by a handler that has nothing to do; it is no failure. */
public final class Skip extends RuntimeException {
    private static final long serialVersionUID = 1;

    /**
     * Ends the run as {@code skipped}.
     *
     * @param reason shown with the run; 1,000 bytes are kept
     */
    public Skip(String reason) {
        super(reason);
    }
}
