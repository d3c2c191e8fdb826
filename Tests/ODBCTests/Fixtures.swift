// What the tests of ODBC have in common.

import ODBC
import TestSupport

extension TestDatabase {
    func connect() throws -> Connection {
        try Connection(
            to: ODBCConnectionString(connection, password: password),
            within: .seconds(10)
        )
    }
}
