internal import CXLSXWriter
internal import Glibc

/// Writes Excel files (Office Open XML workbooks), using libxlsxwriter.
package enum Spreadsheet {
    /// The reason that the workbook could not be written, usually the library's message.
    package struct Failure: Error, CustomStringConvertible {
        package let description: String
    }

    /// The width of every column, in characters.
    private static let columnWidth = 20.0

    /// One sheet with `rows`, the first as its header.
    ///
    /// Every cell is text, so none is computed.
    ///
    /// - Throws: For a cell of more than 32,767 characters, or without room for temporary files.
    package static func bytes(of rows: [[String]]) throws(Failure) -> [UInt8] {
        // libxlsxwriter 1.1.4 writes only to a path, so use an unnamed file that no one else opens.
        guard let file = unsafe tmpfile() else {
            throw Failure(description: "cannot create a temporary file for the Excel export")
        }
        defer { unsafe fclose(file) }
        guard let book = unsafe workbook_new("/proc/self/fd/\(fileno(file))") else {
            preconditionFailure("out of memory")
        }
        let sheet = unsafe workbook_add_worksheet(book, nil)
        let bold = unsafe workbook_add_format(book)
        unsafe format_set_bold(bold)
        unsafe worksheet_freeze_panes(sheet, 1, 0)
        let lastColumn = lxw_col_t(clamping: (rows.first?.count ?? 1) - 1)
        unsafe worksheet_set_column(sheet, 0, lastColumn, columnWidth, nil)
        var code = LXW_NO_ERROR
        for (row, cells) in rows.enumerated() {
            for (column, text) in cells.enumerated() where code == LXW_NO_ERROR {
                code = unsafe worksheet_write_string(
                    sheet,
                    lxw_row_t(row),
                    lxw_col_t(clamping: column),
                    text,
                    row == 0 ? bold : nil
                )
            }
        }
        if let failure = [code, unsafe workbook_close(book)].first(where: { $0 != LXW_NO_ERROR }) {
            throw Failure(description: unsafe String(cString: lxw_strerror(failure)))
        }
        unsafe fseek(file, 0, SEEK_END)
        var bytes = [UInt8](repeating: 0, count: unsafe ftell(file))
        unsafe rewind(file)
        guard unsafe fread(&bytes, 1, bytes.count, file) == bytes.count else {
            throw Failure(description: "cannot read the temporary file of the Excel export")
        }
        return bytes
    }
}
