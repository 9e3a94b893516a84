import AdminWire
import Base
import SystemIO

/// The file of `clusterctl erasures export`. It lists the erasures, which are the deleted chats,
/// messages and accounts and the erased users, so that they can be applied again after a restore.
/// It consists of JSON lines: a head, a line for each erasure, and a checksum.
///
/// The checksum covers the values and not their spelling, so an editor may save the file with other
/// line ends or in another encoding.
struct ErasureFile {
    private static let version: Int64 = 1
    /// Enough for about 12 million erasures.
    private static let bytesMaximum = 1 << 30

    let cluster: String
    /// The list has the erasures up to this time.
    let time: WallTime
    /// With `--since`, the time of that backup. The list leaves out the erasures that are already
    /// complete in the backup. Nil if the list has all erasures.
    let since: WallTime?
    let erasures: [Erasure]

    // MARK: Writing

    private var head: JSONValue {
        [
            "rookery_erasures": .integer(Self.version), "cluster": .text(cluster),
            "time": .integer(time.milliseconds),
            "since": since.map { .integer($0.milliseconds) } ?? .null,
        ]
    }

    private var checksum: String {
        HexDigits.encode(
            erasures.reduce(XXH64.hash(head.encoded())) { XXH64.hash($1.encoded(), seed: $0) })
    }

    /// Writes the list. An earlier file at `path` stays until the new file is durable.
    func write(to path: String, _ buckets: BucketOptions) throws(ControlFailure) {
        var writer = ByteWriter()
        func writeLine(_ json: Bytes) {
            writer.writeRaw(json)
            writer.write(UInt8(ascii: "\n"))
        }
        writeLine(head.encoded())
        for erasure in erasures { writeLine(erasure.encoded()) }
        writeLine(JSONValue.object(["checksum": .text(checksum)]).encoded())
        guard writer.count <= Self.bytesMaximum else {
            throw .bad("\(erasures.count) erasures need more than 1 GiB: use --since")
        }
        if let (bucket, key) = try Self.object(at: path, buckets) {
            return try bucket.write(writer.take(), to: key)
        }
        let name = String(path.split(separator: "/", omittingEmptySubsequences: false).last ?? "")
        do throws(SystemCallFailure) {
            try Folder(path).parent.replace(name, by: writer.take())
        } catch {
            throw .bad("\(error)")
        }
    }

    /// The bucket and the key that `path` names; nil for a local file.
    private static func object(
        at path: String, _ buckets: BucketOptions
    ) throws(ControlFailure) -> (Bucket, key: String)? {
        guard var address = try BucketAddress(path) else { return nil }
        guard let key = address.removeName() else {
            throw .usage("FILE must name an object, such as \(address)/erasures")
        }
        return (try buckets.bucket(at: address), key)
    }

    // MARK: Reading

    /// Checks the whole file. Nil if it does not exist.
    static func read(_ path: String, _ buckets: BucketOptions) throws(ControlFailure)
        -> ErasureFile?
    {
        if let (bucket, key) = try object(at: path, buckets) {
            guard let bytes = try bucket.read(key) else { return nil }
            return try decode(bytes, from: path)
        }
        var bytes: Bytes?
        do throws(SystemCallFailure) {
            let file = try OpenFile(path, .read)
            if try file.byteCount <= bytesMaximum { bytes = try file.readAll() }
        } catch {
            guard error.isMissing else { throw .usage("\(error)") }
            return nil
        }
        guard let bytes else { throw .bad("\(path) is over 1 GiB, too large for an erasure list") }
        return try decode(bytes, from: path)
    }

    private static func decode(
        _ bytes: Bytes, from path: String
    ) throws(ControlFailure) -> ErasureFile {
        let text: [UInt8]
        do throws(TextFile.Failure) {
            text = try TextFile.utf8(bytes).array
        } catch { throw .bad("\(path), line \(error.line): the file \(error.cause)") }
        var (head, checksum): (ErasureFile?, String?) = (nil, nil)
        var erasures: [Erasure] = []
        let lines = text.split { $0 == 0x0A || $0 == 0x0D }
        // Skip the lines that have only spaces and control characters.
        for line in lines where line.contains(where: { $0 > 0x20 }) {
            do {
                guard checksum == nil else { throw ControlFailure.bad("text after the checksum") }
                guard line.first(where: { $0 > 0x20 }) == UInt8(ascii: "{") else {
                    throw ControlFailure.bad(
                        "each line must be a JSON object: remove comments, fences or an array's"
                            + " brackets")
                }
                let value = try JSONValue.parse(Bytes(Array(line)))
                if head == nil {
                    head = try decode(head: value)
                } else if let found = value["checksum"]?.string {
                    checksum = found
                } else {
                    erasures.append(try Erasure(from: value))
                }
            } catch {
                let cause = (error as? ControlFailure)?.message ?? "\(error)"
                let what = error is JSONFailure ? "JSON: \(cause)" : cause
                // CR LF is one line end.
                let lineEnds: Int = (0..<line.startIndex).count {
                    text[$0] == 0x0A || text[$0] == 0x0D && text[$0 + 1] != 0x0A
                }
                throw .bad("\(path), line \(lineEnds + 1): \(what)")
            }
        }
        guard let head else { throw .bad("\(path) is empty") }
        guard let checksum else { throw .bad("\(path) is cut off: it has no line with a checksum") }
        let file = ErasureFile(
            cluster: head.cluster, time: head.time, since: head.since, erasures: erasures)
        guard file.checksum == checksum else {
            throw .bad("\(path) is damaged: lines were changed, added or removed since the export")
        }
        return file
    }

    private static func decode(head value: JSONValue) throws(ControlFailure) -> ErasureFile {
        guard let found = value["rookery_erasures"]?.integer else {
            throw .bad("this is no file of \"clusterctl erasures export\"")
        }
        guard found == version else {
            throw .bad("a list of version \(found), and this clusterctl reads \(version)")
        }
        // 2^47 milliseconds are over 4,000 years, so a larger number is no plausible time.
        let (times, since) = (Int64(0)..<1 << 47, value["since"]?.integer)
        guard let cluster = value["cluster"]?.string, let time = value["time"]?.integer,
            times.contains(time), times.contains(since ?? 0)
        else {
            throw .bad("\"cluster\" must be a string, and \"time\" and \"since\" must be times")
        }
        return ErasureFile(
            cluster: cluster, time: WallTime(milliseconds: time),
            since: since.map { WallTime(milliseconds: $0) }, erasures: [])
    }
}
