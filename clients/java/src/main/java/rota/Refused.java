package rota;

/** A node has refused the token or a request; the message says what to do. */
public final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** That of the answer. */
    private final int status;

    Refused(int status, String message) {
        super(message);
        this.status = status;
    }

    /** {@return the HTTP status, such as 401 for an unknown token} */
    public int status() {
        return status;
    }
}
