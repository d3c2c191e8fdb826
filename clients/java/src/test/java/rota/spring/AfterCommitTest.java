package rota.spring;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.springframework.transaction.support.TransactionSynchronization;
import rota.Connection;
import rota.Timers;

class AfterCommitTest {
    @Test
    void refusesASpringThatHidesSavepoints() {
        Timers timers = new Timers("ship", new Connection("http://node.invalid", "token", null));
        assertDoesNotThrow(() -> AfterCommit.withoutSavepoints(timers));
        try {
            TransactionSynchronization.class.getMethod("savepoint", Object.class);
            assertDoesNotThrow(() -> new AfterCommit(timers));
        } catch (NoSuchMethodException olderSpring) {
            var error = assertThrows(IllegalStateException.class, () -> new AfterCommit(timers));
            assertTrue(error.getMessage().contains("withoutSavepoints"));
        }
    }
}
