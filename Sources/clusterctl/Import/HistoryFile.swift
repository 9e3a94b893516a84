import Base
import SystemIO

/// A history file of any size, read in pieces.
struct HistoryFile {
    private static let pieceBytes = 4 << 20

    let path: String

    /// Shows each line that is not empty, with its number.
    func forEachLine(
        _ visit: (HistoryLines.Line, _ number: Int) throws(ControlFailure) -> Void
    ) throws(ControlFailure) {
        var (lines, offset, number) = (HistoryLines(), 0, 0)
        while case let (piece, isLast) = try read(from: offset), !piece.isEmpty {
            var start = offset == 0 ? try markBytes(in: piece) : 0
            while start < piece.count {
                let newline = piece.withUnsafeBytes { $0[start...].firstIndex(of: 0x0A) }
                guard let end = newline ?? (isLast ? piece.count : nil) else { break }
                number += 1
                let line: HistoryLines.Line?
                do throws(HistoryLines.Problem) {
                    line = try lines.read(piece.slice(start..<end))
                } catch {
                    throw .bad("\(path), line \(number): \(Table.printable(error.text))")
                }
                if let line { try visit(line, number) }
                start = end + 1
            }
            guard !isLast else { return }
            guard start > 3 else { throw .bad("\(path), line \(number + 1): longer than 4 MiB") }
            offset += start
        }
    }

    private func read(from offset: Int) throws(ControlFailure) -> (Bytes, isLast: Bool) {
        do throws(SystemCallFailure) {
            let file = try OpenFile(path, .read)
            let size = try file.byteCount
            let end = min(offset + Self.pieceBytes, size)
            return (try file.read(min(offset, end)..<end), end == size)
        } catch {
            throw .usage("\(error)")
        }
    }

    /// The length of the byte-order mark with which editors on Windows begin a file.
    private func markBytes(in start: Bytes) throws(ControlFailure) -> Int {
        let first = start.slice(0..<min(start.count, 4)).array
        guard !first.contains(0), !first.starts(with: [0xFF, 0xFE]) else {
            throw .bad("\(path) is UTF-16 or no text: save it as UTF-8")
        }
        return first.starts(with: [0xEF, 0xBB, 0xBF]) ? 3 : 0
    }
}
