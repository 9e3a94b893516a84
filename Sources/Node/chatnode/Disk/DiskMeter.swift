import ClusterNode
import SystemIO

/// A thread that measures the disk's free space, since even that call can hang.
final class DiskMeter: ThreadBody {
    let requests: Mailbox<Folder>
    private let results: Mailbox<ShellMessage>

    init(results: Mailbox<ShellMessage>) throws(SystemCallFailure) {
        requests = try Mailbox()
        self.results = results
    }

    func run() {
        var folders = ContiguousArray<Folder>()
        while true {
            requests.receive(into: &folders)
            for folder in folders { results.post(.diskMeasured(Self.measure(folder))) }
        }
    }

    private static func measure(_ folder: Folder) -> Result<DiskSpace, SystemCallFailure> {
        do throws(SystemCallFailure) {
            return .success(try DiskSpace(of: folder))
        } catch {
            return .failure(error)
        }
    }
}

extension DiskSpace {
    init(of folder: Folder) throws(SystemCallFailure) {
        let space = try folder.space()
        self.init(
            freeBytes: space.freeBytes, totalBytes: space.totalBytes, freeInodes: space.freeInodes,
            totalInodes: space.totalInodes)
    }
}
