package rota;

/** Thrown by {@link Run#once} to roll the transaction back. Let it pass, and the run succeeds. */
public final class AlreadyDone extends RuntimeException {
    private static final long serialVersionUID = 1;

    AlreadyDone() {
        super("an earlier attempt has committed this work; nothing was done");
    }
}
