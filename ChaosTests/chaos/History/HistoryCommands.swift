import Base
import FaultTesting
import Glibc
import SystemIO

/// `chaos check` and `chaos export`. Each gets the arguments after its name, and returns the exit
/// status.
enum HistoryCommands {
    static func check(_ arguments: [String]) -> Int32 {
        guard let folder = folder(among: arguments) else {
            return refuse("check needs the folder of one run: chaos check FOLDER")
        }
        do throws(RecordFailure) {
            let report = RunReport(try RunRecord.load(from: folder), in: folder)
            return write(Bytes(report.text), status: report.verdict.outcome.rawValue)
        } catch {
            return refuse("\(error)")
        }
    }

    static func export(_ arguments: [String]) -> Int32 {
        let rest = arguments.filter { $0 != "--elle" }
        guard rest.count < arguments.count, let folder = folder(among: rest) else {
            return refuse("export needs a format and a folder: chaos export --elle FOLDER")
        }
        do throws(RecordFailure) {
            let reader = try RunRecord.history(in: folder)
            let export = ElleExport(reader.history)
            StandardError.write(
                "\(reader.history.sends.count) appends, \(export.readsCount) reads;"
                    + " left out \(export.omittedReadsCount) reads of a part of a chat\n")
            guard let doubt = reader.doubt else { return write(export.encoded(), status: 0) }
            StandardError.write("chaos: \(doubt)\n")
            return write(export.encoded(), status: Verdict.Outcome.provesNothing.rawValue)
        } catch {
            return refuse("\(error)")
        }
    }

    private static func folder(among arguments: [String]) -> Folder? {
        guard arguments.count == 1, let first = arguments[0].first, first != "-" else { return nil }
        return Folder(arguments[0])
    }

    private static func write(_ bytes: Bytes, status: Int32) -> Int32 {
        var rest = bytes
        while !rest.isEmpty {
            let count = rest.withUnsafeBytes {
                Glibc.write(STDOUT_FILENO, $0.baseAddress, $0.count)
            }
            guard count > 0 else { return refuse("cannot write the output: errno \(errno)") }
            rest = rest.suffix(from: count)
        }
        return status
    }

    private static func refuse(_ text: String) -> Int32 {
        StandardError.write("chaos: \(text)\n")
        return 2
    }
}
