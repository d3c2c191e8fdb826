// The fields of an SQL task.

package import Fields
package import Vocabulary

extension SQLTask: Document {
    package static let blank = Self(connection: "", statement: "")

    /// The fields; a task has exactly one of the alternatives `statement` and `outbox`.
    package static let table = FieldTable<Self>(statementFields, executionFields)
        .choosing(for: "SQL task") {
            $0.report(\.statement, Reasons.validation.fieldMissing(statementAdvice))
        }

    private static let connectionAdvice =
        "an ODBC connection string, or the name of a data source"
    private static let statementAdvice = "an SQL statement"

    private static let statementFields: [Field<Self>] = [
        Field(
            "connection",
            \.connection,
            .text(bytes: Limits.connectionBytes).notBlank(
                Reasons.fields.textBlank(connectionAdvice)
            )
            .checked(checkConnection),
            help: "An ODBC connection string without a password, or the name of a data source.",
            example: "Driver=PostgreSQL Unicode;Server=db1;Database=shop"
        )
        .known(as: "dsn")
        .required(write: connectionAdvice),
        Field(
            "password",
            \.password,
            .secretTemplate(bytes: Limits.parameterBytes),
            help: "The password, as a reference to a secret.",
            example: "{{secret.TOKEN}}"
        ),
        Field(
            "statement",
            \.statement,
            .text(bytes: Limits.statementBytes).notBlank(Reasons.fields.textBlank(statementAdvice)),
            help: "The SQL statement. It is not a template: bind values with `?`.",
            example: "CALL close_day(?)"
        )
        .known(as: "query")
        .alternative(),
        Field(
            "outbox",
            \.outbox,
            .text(bytes: Limits.tagBytes).only("a table's name, such as rota_outbox") {
                $0.wholeMatch(of: /([A-Za-z_][A-Za-z0-9_]*\.)?[A-Za-z_][A-Za-z0-9_]*/) != nil
            },
            help: "Instead of a statement: the table whose rows set and cancel timers.",
            example: "rota_outbox"
        )
        .alternative(),
        Field(
            "parameters",
            \.parameters,
            .list(
                of: .boundValue,
                count: Limits.parameters,
                advice: "a list of at most \(Limits.parameters)"
            ),
            help: "Templates for the `?` in the statement, in order; `null` is NULL.",
            example: ["{{instant}}"]
        )
        .known(as: "params"),
    ]

    private static let executionFields: [Field<Self>] = [
        Field(
            "once",
            \.once,
            .flag,
            help: """
                Makes the statement take effect exactly once, using a marker row in the same \
                transaction.
                """
        ),
        Field(
            "transaction",
            \.isTransaction,
            .flag,
            help: "Whether the statement runs in a transaction."
        )
        .checked { task, members in
            guard task.once, !task.isTransaction else { return }
            members.report(\.once, Reasons.tasks.onceWithoutTransaction())
        },
        Field(
            "row_limit",
            \.rowLimit,
            .integer(in: Limits.printedRows),
            help: "How many rows are printed; further ones are only counted."
        )
        .known(as: "max_rows"),
        Field(
            "skip",
            \.skip,
            .enumeration(advice: { $0.joined() }),
            help: "Counts a run as skipped if its statement returns no rows and changes none."
        ),
    ]

    /// The condition under which a statement's run counts as skipped.
    private enum Skip: String, CaseIterable {
        case noRows = "no-rows"
    }

    private var skip: Skip? {
        get { skipsWithoutRows ? .noRows : nil }
        set { skipsWithoutRows = newValue != nil }
    }

    private static func checkConnection(_ connection: String, at location: DocumentLocation) {
        location.checkTemplate(connection)
        location.validate { try ConnectionString(template: connection) }
    }
}

extension Format<String?> {
    /// The format of a bound parameter, which is passed as a string for the database to convert.
    fileprivate static var boundValue: Self {
        let limit = Limits.parameterBytes
        return Self(.oneOf([.scalar(bytes: limit), .null])) { value, location in
            // SQL's NULL is a valid value, whereas a plain `nil` would mean an error.
            guard value != .null else { return .some(nil) }
            guard let text = value.scalarText else {
                location.reportInvalid(value, write: "a string, a number, true, false or null")
                return nil
            }
            guard text.utf8.count <= limit, !text.utf8.contains(0) else {
                location.report(Reasons.tasks.sqlValueTooLong(limit))
                return nil
            }
            location.checkTemplate(text)
            return text
        } write: {
            .of($0)
        }
    }
}
