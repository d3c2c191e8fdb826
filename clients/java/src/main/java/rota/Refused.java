package rota;

/** A node has refused the token or a request; the message says what to do. */
public final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** That of the answer. */
    private final int status;
    /** The code of the node's problem; or null. */
    private final String code;

    Refused(int status, String message) {
        this(status, null, message);
    }

    Refused(int status, String code, String message) {
        super(message);
        this.status = status;
        this.code = code;
    }

    /** Whether another node may accept the same request. */
    boolean isAboutNode() {
        return status >= 500 || status == 429 || "workers-ask-nodes".equals(code);
    }

    /** {@return the HTTP status, such as 401 for an unknown token} */
    public int status() {
        return status;
    }
}
