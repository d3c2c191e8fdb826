package rota;

import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/** Statements on the application's own JDBC connection, which is never committed or closed. */
final class Rows {
    private static final int SQLITE_CONSTRAINT = 19;

    private Rows() {}

    /** Inserts one row; the columns whose value is null get their defaults. */
    static void insert(java.sql.Connection connection, String table, Map<String, Object> values)
            throws SQLException {
        Map<String, Object> given = new LinkedHashMap<>(values);
        given.values().removeIf(Objects::isNull);
        String sql = "INSERT INTO " + table + " (" + String.join(", ", given.keySet())
                + ") VALUES (" + String.join(", ", Collections.nCopies(given.size(), "?")) + ")";
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            int index = 0;
            for (Object value : given.values()) {
                statement.setObject(++index, value);
            }
            statement.executeUpdate();
        }
    }

    /** Whether a constraint has refused a row. */
    static boolean isDuplicate(SQLException error) {
        String state = error.getSQLState();
        return state == null ? error.getErrorCode() == SQLITE_CONSTRAINT : state.startsWith("23");
    }

    /** Spring commits after a checked exception, so a failed statement must be an unchecked one. */
    static IllegalStateException failure(String table, SQLException cause) {
        return new IllegalStateException("the table " + table + " cannot be used ("
                + cause.getMessage() + "); if it is missing, see: rota outbox schema", cause);
    }
}
