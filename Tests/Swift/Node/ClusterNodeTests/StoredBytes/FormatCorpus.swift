import Base
import Foundation
import LogStorage
import Settings
import TestSupport

/// Bytes that programs wrote in one format, in `Formats/<format>`.
///
/// Each `.txt` file has a name and hexadecimal digits on each line, `log` the files of a small log,
/// and `node` the data directory of a cluster of one node, in which people wrote to each other.
/// Those of format 1 were written by commit 66b1e09, those of format 4 by 3137a75d, those of
/// format 5 by b5b12212, those of format 6 by 4b6ee93e, and those of format 7 by d6506c7f5. With
/// `REWRITE=1` tests write those of the newest format anew; commit only a difference that you can
/// explain.
struct FormatCorpus {
    static let isRewriting = ProcessInfo.processInfo.environment["REWRITE"] == "1"

    private let format: ClusterFormat
    private let valuesFile: URL
    private(set) var values: [String: Bytes] = [:]

    init(_ format: ClusterFormat, file: String = "values.txt") throws {
        self.format = format
        valuesFile = Self.folder(of: format).appending(path: file)
        if format == .newest, Self.isRewriting { return }
        let text = try String(contentsOf: valuesFile, encoding: .utf8)
        for line in text.split(separator: "\n") {
            let parts = line.split(separator: " ", omittingEmptySubsequences: false)
            values[String(parts[0])] = HexDigits.decode(parts[1])
        }
    }

    func log() throws -> SortedMap<FileName, Bytes> { try Self.files(in: "log", of: format) }

    static func files(
        in name: String, of format: ClusterFormat
    ) throws -> SortedMap<FileName, Bytes> {
        try files(in: folder(of: format).appending(path: name))
    }

    static func files(in directory: URL) throws -> SortedMap<FileName, Bytes> {
        var files = SortedMap<FileName, Bytes>()
        for name in try FileManager.default.contentsOfDirectory(atPath: directory.path) {
            guard let file = FileName(name) else { continue }
            files[file] = Bytes([UInt8](try Data(contentsOf: directory.appending(path: name))))
        }
        return files
    }

    func write(_ values: [(name: String, bytes: Bytes)]) throws {
        let lines = values.map { "\($0.name) \(HexDigits.encode($0.bytes))\n" }.joined()
        let folder = Self.folder(of: format)
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        try lines.write(to: valuesFile, atomically: true, encoding: .utf8)
    }

    private static func folder(of format: ClusterFormat) -> URL {
        URL(filePath: Repository.path("Tests/Swift/Node/ClusterNodeTests"))
            .appending(path: "Formats/\(format.digits)")
    }

    // MARK: Logs

    static let identity = LogIdentity(
        cluster: FormatSamples.cluster, node: NodeID(1), incarnation: Incarnation(1))

    static var settings: LogStorageSettings {
        var settings = LogStorageSettings()
        settings.segmentBytes = 4_096
        settings.batchBytesMaximum = 1_024
        settings.spareSegments = 0
        return settings
    }

    /// The files of a new log with `batches`.
    static func log(
        of batches: [[WriteAheadLogRecord]], in cluster: ClusterID = .unknown
    ) throws -> SortedMap<FileName, Bytes> {
        let recovery = try WriteAheadLog.recover(
            from: StoredFiles(), identity: identity, settings: settings,
            random: SeededRandom(seed: 1))
        var files = SortedMap<FileName, Bytes>()
        var log = recovery.log
        perform(recovery.directives, on: &files)
        log.didComplete(recovery.token)
        log.identify(as: cluster)
        for batch in batches {
            for record in batch { log.append(record) }
            var directives: [StorageDirective] = []
            guard let token = log.flush(into: &directives) else { continue }
            perform(directives, on: &files)
            log.didComplete(token)
        }
        return files
    }

    private static func perform(
        _ directives: [StorageDirective], on files: inout SortedMap<FileName, Bytes>
    ) {
        for directive in directives {
            switch directive {
            case .create(let name, let count):
                files[name] = Bytes([UInt8](repeating: 0, count: count))
            case .write(let name, let offset, let bytes):
                var file = files[name]?.array ?? []
                file.replaceSubrange(offset..<(offset + bytes.count), with: bytes.array)
                files[name] = Bytes(file)
            case .rename(let name, let other): files[other] = files.removeValue(forKey: name)
            case .remove(let name): files.removeValue(forKey: name)
            case .synchronize, .synchronizeDirectory, .complete: break
            }
        }
    }
}
