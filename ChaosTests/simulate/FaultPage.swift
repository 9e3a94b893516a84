import Configuration
import FaultTesting
import Glibc
import Settings

/// The page whose table says which run and which checker have found each planted fault.
struct FaultPage {
    static let heading = """
        | planted fault | rule that it breaks | looked for by | seed | found by |
        | --- | --- | --- | --- | --- |
        """

    private static let pathInCheckout = "ChaosTests/simulate/simulate.docc/PlantedFaults.md"
    private static let bytesMaximum = 1 << 20

    private let path: String

    init() throws(OptionsFailure) {
        let found: String? = try PlanFiles.withLibrary { $0.pathInCheckout(Self.pathInCheckout) }
        guard let found else {
            throw OptionsFailure(message: "--planted-faults needs a checkout with ChaosTests")
        }
        path = found
    }

    /// Keeps the text above the table, and the rows of all other faults that still exist.
    func replaceRow(of fault: PlantedFault, with row: String) throws(OptionsFailure) {
        let descriptor = open(path, O_WRONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw writeFailure }
        defer { close(descriptor) }
        // Searches for other faults may run at the same time.
        guard flock(descriptor, LOCK_EX) == 0 else { throw writeFailure }
        let lines: [String] = try readLines()
        let rows: [String] = PlantedFault.allCases.compactMap { listed in
            listed == fault ? row : lines.first { $0.hasPrefix("| \(listed) |") }
        }
        let introduction: [String] = Array(lines.prefix { !$0.hasPrefix("|") })
        let text: String = (introduction + [Self.heading] + rows).joined(separator: "\n") + "\n"
        let count: Int = text.utf8.count
        guard write(descriptor, text, count) == count, ftruncate(descriptor, count) == 0 else {
            throw writeFailure
        }
    }

    private func readLines() throws(OptionsFailure) -> [String] {
        do throws(FileAccess.Failure) {
            return try FileAccess.read(path, bytesMaximum: Self.bytesMaximum)
                .split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
                .map { String(decoding: $0, as: UTF8.self) }
        } catch {
            throw OptionsFailure(message: "\(path): \(error.message)")
        }
    }

    private var writeFailure: OptionsFailure {
        OptionsFailure(message: "cannot write \(path): \(String(cString: strerror(errno)))")
    }
}
