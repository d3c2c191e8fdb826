package rota.spring;

import java.sql.Connection;
import javax.sql.DataSource;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Finds the connection that {@link rota.Timers#within} and {@link rota.Run#once} need. */
public final class SpringTransaction {
    private SpringTransaction() {}

    /**
     * {@return the connection of this thread's transaction, with JDBC or JPA} Do not close it.
     *
     * @param dataSource the one that the transaction manager uses
     * @throws IllegalStateException if no transaction is open on it
     */
    public static Connection connection(DataSource dataSource) {
        Object holder = TransactionSynchronizationManager.getResource(dataSource);
        if (holder == null || !TransactionSynchronizationManager.isActualTransactionActive()) {
            throw new IllegalStateException("there is no transaction on this data source; add"
                    + " @Transactional, and call the method through its bean");
        }
        try {
            // The holder's class is in spring-jdbc, without which this library can be built.
            return (Connection) holder.getClass().getMethod("getConnection").invoke(holder);
        } catch (ReflectiveOperationException error) {
            throw new IllegalStateException("the transaction has no JDBC connection", error);
        }
    }
}
