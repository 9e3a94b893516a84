import Base
import FaultTesting
import Glibc
import SystemIO

/// Why the files of a run cannot be read. It names the file, and the line if there is one.
struct RecordFailure: Error, CustomStringConvertible {
    let description: String
}

extension RunRecord {
    static let planFileName = "plan.json5"
    private static let fileBytesMaximum = 4 << 30

    /// Reads what a run has left in its folder. If a crash has cut a file off, the run proves
    /// nothing.
    static func load(from folder: Folder) throws(RecordFailure) -> RunRecord {
        let reader = try history(in: folder)
        var log = try log(in: folder)
        log.doubts += [reader.doubt].compactMap(\.self)
        let text = try read(planFileName, in: folder).array
        do throws(PlanFailure) {
            let plan = try FaultPlan(name: "plan", text, file: folder.path(of: planFileName))
            return RunRecord(plan: plan, history: reader.history, log: log)
        } catch {
            throw RecordFailure(description: "\(error)")
        }
    }

    static func history(in folder: Folder) throws(RecordFailure) -> HistoryReader {
        let bytes = try read(History.fileName, in: folder)
        do throws(HistoryFailure) {
            return try HistoryReader(bytes)
        } catch {
            throw RecordFailure(description: folder.path(of: "\(error)"))
        }
    }

    private static func log(in folder: Folder) throws(RecordFailure) -> FaultLog {
        // The simulator writes none, and a run that has crashed may have none.
        guard access(folder.path(of: FaultLog.fileName), F_OK) == 0 else {
            var log = FaultLog()
            log.doubts = ["there is no \(FaultLog.fileName), so only the history was checked"]
            return log
        }
        let bytes = try read(FaultLog.fileName, in: folder)
        do throws(FaultLog.Failure) {
            return try FaultLog(lines: bytes)
        } catch {
            throw RecordFailure(description: folder.path(of: "\(error)"))
        }
    }

    private static func read(_ name: String, in folder: Folder) throws(RecordFailure) -> Bytes {
        let path = folder.path(of: name)
        var status = stat()
        // Opening a pipe would wait for a writer.
        if stat(path, &status) == 0,
            status.st_mode & S_IFMT != S_IFREG || status.st_size > fileBytesMaximum
        {
            throw RecordFailure(description: "\(path) must be a file of at most 4 GiB")
        }
        do throws(SystemCallFailure) {
            return try folder.read(name)
        } catch {
            throw RecordFailure(description: "\(error)")
        }
    }
}
