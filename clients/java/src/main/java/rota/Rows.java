package rota;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.sql.DataSource;

/**
 * Statements on the application's own database.
 *
 * <p>The module {@code java.sql} is optional, so the classes that every worker loads must not catch
 * its exceptions.
 */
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

    /** Inserts a row of {@code rota_guard}, and returns false if its key exists. */
    static boolean insertGuard(java.sql.Connection transaction, Map<String, Object> values) {
        try {
            if (transaction.getAutoCommit()) {
                throw new IllegalStateException("run.once needs a transaction; add @Transactional,"
                        + " or turn auto-commit off");
            }
            insert(transaction, "rota_guard", values);
            return true;
        } catch (SQLException error) {
            if (!isDuplicate(error)) {
                throw failure("rota_guard", error);
            }
            return false;
        }
    }

    /** The committed rows of {@code table} in the order of their ids, as texts by column. */
    static List<Map<String, String>> select(DataSource database, String table, String... columns) {
        List<Map<String, String>> rows = new ArrayList<>();
        try (java.sql.Connection connection = database.getConnection();
                PreparedStatement statement = connection.prepareStatement(
                        "SELECT " + String.join(", ", columns) + " FROM " + table + " ORDER BY id");
                ResultSet found = statement.executeQuery()) {
            while (found.next()) {
                Map<String, String> row = new LinkedHashMap<>();
                for (String column : columns) {
                    row.put(column, found.getString(column));
                }
                rows.add(row);
            }
        } catch (SQLException error) {
            throw failure(table, error);
        }
        return rows;
    }

    /** Whether a constraint has refused a row. */
    private static boolean isDuplicate(SQLException error) {
        String state = error.getSQLState();
        return state == null ? error.getErrorCode() == SQLITE_CONSTRAINT : state.startsWith("23");
    }

    /** Spring commits after a checked exception, so a failed statement must be an unchecked one. */
    static IllegalStateException failure(String table, SQLException cause) {
        return new IllegalStateException("the table " + table + " cannot be used ("
                + cause.getMessage() + "); if it is missing, see: rota outbox schema", cause);
    }
}
