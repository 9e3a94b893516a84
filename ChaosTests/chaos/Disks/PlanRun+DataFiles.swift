import Base
import Glibc
import SystemIO

extension PlanRun {
    /// Gives `body` the name and the content of each data file of the running cluster. It waits,
    /// and runs the event loop meanwhile.
    func readDataFiles(_ body: (ClusterFiles.Node, String, Bytes) -> Void) throws(ChaosFailure) {
        for node in machines.filter(\.isWanted).map(\.files) {
            // List the files three times. The node keeps running, and may rename a file or move a
            // text into a new one meanwhile.
            let files = DataFolder(node.data)
            var seen: Set<String> = []
            for _ in 0..<3 {
                for name in try Self.ifPresent(files.names) ?? []
                where seen.insert(name).inserted {
                    let content = try Self.ifPresent { () throws(SystemCallFailure) in
                        try files.folder(of: name).read(name)
                    }
                    if let content { body(node, name, content) }
                    try turns.turn(until: SystemClock.instant())
                }
            }
        }
    }

    private static func ifPresent<Value>(_ read: () throws(SystemCallFailure) -> Value)
        throws(ChaosFailure) -> Value?
    {
        do throws(SystemCallFailure) {
            return try read()
        } catch {
            guard error.isMissing else { throw ChaosFailure(error) }
            return nil
        }
    }
}

extension Bytes {
    /// Whether these bytes contain the text. `memchr` keeps this fast in a build without the
    /// optimizer.
    func has(_ text: String) -> Bool {
        let wanted = Array(text.utf8)
        return withUnsafeBytes { buffer in
            guard var next = buffer.baseAddress, buffer.count >= wanted.count else { return false }
            let end = next + (buffer.count - wanted.count + 1)
            while let found = memchr(next, Int32(wanted[0]), end - next) {
                if memcmp(found, wanted, wanted.count) == 0 { return true }
                next = UnsafeRawPointer(found) + 1
            }
            return false
        }
    }
}
