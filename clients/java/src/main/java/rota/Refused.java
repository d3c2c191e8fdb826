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
        return status >= 500 || status == 429 || isFromMaster();
    }

    /** Whether a master has answered, or an older node that lacks the route. */
    boolean isFromMaster() {
        return "workers-ask-nodes".equals(code);
    }

    boolean isNoSuchTimer() {
        return "no-such-timer".equals(code);
    }

    /** This refusal, with the warning that the attempt which ended in {@code doubt} may count. */
    Refused after(Exception doubt) {
        Refused refused = new Refused(status, code, getMessage()
                + " (an earlier attempt may have taken effect: " + doubt.getMessage() + ")");
        refused.initCause(doubt);
        return refused;
    }

    /** {@return the HTTP status, such as 401 for an unknown token} */
    public int status() {
        return status;
    }
}
