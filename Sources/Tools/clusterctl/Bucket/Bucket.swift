import Backup
import Base
import S3Client
import SystemIO

/// The objects below one prefix of an S3 bucket. After a method has thrown, do not use this object
/// again.
///
/// It has no thread, so uploads advance between the pieces that come from the nodes.
final class Bucket: ObjectStore {
    struct Download {
        let key: String
        let bytes: Int
        let path: String
    }

    /// The size limit for objects that are read into memory: a backup's manifest, a replica group's
    /// state, or a list of erasures. It equals the limit for uploads, so that all that can be
    /// written can be read.
    private static let readBytesMaximum = SeriesWriter<Bucket>.fileBytesMaximum
    /// Bounds a listing. A page has 1,000 objects, and the largest manifest names 149 million
    /// attachment parts.
    private static let pagesMaximum = 500_000
    /// A download may exceed its expected size by this much, because the backup's own checks then
    /// give a clearer error than an aborted transfer.
    private static let excessBytesMaximum = 1 << 20
    /// Bounds the scratch space: the caller fetches no further file while the running uploads have
    /// more bytes than this.
    private static let uploadingBytesMaximum = 256 << 20

    let address: BucketAddress
    /// The running backup's right to change the bucket. It is renewed while requests run, because
    /// the nodes grant it only to the running backup, and would forget that backup during one long
    /// upload.
    var lease: BackupLease?
    /// Set once a response has said that a lifecycle rule of the bucket will delete an object. It
    /// is the first such announcement.
    private(set) var expiry: String?

    private let client: BucketClient
    private let prefix: String
    private var uploads: [HTTPTransfer.ID: (path: String, bytes: Int)] = [:]

    init(at address: BucketAddress, client: BucketClient) {
        (self.address, self.client) = (address, client)
        prefix = address.path.map { $0 + "/" }.joined()
    }

    // MARK: Listing

    func folders() throws(ControlFailure) -> [String] {
        var folders: [String] = []
        try list("", delimiter: "/") { page in
            folders += page.commonPrefixes.map { String($0.dropFirst(prefix.count).dropLast()) }
        }
        return folders
    }

    func forEachObject(startingWith start: String, _ visit: (StoredObject) -> Void)
        throws(ControlFailure)
    {
        try list(start, delimiter: nil) { page in
            for row in page.objects {
                let key = String(decoding: row.key.utf8.dropFirst(prefix.utf8.count), as: UTF8.self)
                visit(
                    StoredObject(
                        key: key, bytes: row.bytes, modified: row.modified,
                        isArchived: row.isArchived))
            }
        }
    }

    private func list(
        _ start: String, delimiter: String?, _ read: (ListingPage) -> Void
    ) throws(ControlFailure) {
        let failure = "cannot list \(address)/\(start)"
        var token: String?
        for _ in 0..<Self.pagesMaximum {
            let body = try perform(
                .list(prefix: prefix + start, delimiter: delimiter, token: token))
            do throws(BucketFailure) {
                let page = try ListingPage(body ?? [], prefix: prefix + start, token: token)
                read(page)
                token = page.nextToken
            } catch {
                throw .bad("\(failure): \(error)")
            }
            guard token != nil else { return }
        }
        throw .bad("\(failure): the listing has over \(Self.pagesMaximum) pages")
    }

    // MARK: Reading

    func read(_ key: String) throws(ControlFailure) -> Bytes? {
        try perform(.read(key: prefix + key, bytesMaximum: Self.readBytesMaximum)).map { Bytes($0) }
    }

    /// Reads the objects of attachment parts, several at a time. A missing object gives nil.
    func readParts(_ keys: [String]) throws(ControlFailure) -> [Bytes?] {
        let maximum = AttachmentPart.bytesMaximum + Self.excessBytesMaximum
        var bodies = [Bytes?](repeating: nil, count: keys.count)
        try run(keys.map { .read(key: prefix + $0, bytesMaximum: maximum) }) { index, body in
            bodies[index] = body.map { Bytes($0) }
        }
        return bodies
    }

    /// Whether the object and the local file have the same bytes in `range`.
    func matches(_ key: String, fileAt path: String, in range: Range<Int>) throws -> Bool {
        let stored = try perform(.readRange(key: prefix + key, range))
        return try stored == OpenFile(path, .read).read(range).array
    }

    /// Reads a byte of each object. That fails if an object is archived, and shows whether a
    /// lifecycle rule will delete it.
    func probe(_ keys: [String]) throws(ControlFailure) {
        try run(keys.map { .readRange(key: prefix + $0, 0..<1) }) { _, _ in }
    }

    /// Returns the indexes of the objects that do not exist.
    func download(_ files: [Download]) throws(ControlFailure) -> [Int] {
        let requests = files.map { file -> BucketRequest in
            let bytes = min(file.bytes, .max / 2) + Self.excessBytesMaximum
            return .download(key: prefix + file.key, bytesMaximum: bytes, path: file.path)
        }
        var missing: [Int] = []
        try run(requests) { index, body in
            if body == nil { missing.append(index) }
        }
        return missing
    }

    // MARK: Changing

    func write(_ bytes: Bytes, to key: String) throws(ControlFailure) {
        _ = try perform(.write(key: prefix + key, ObjectBody(bytes)))
    }

    /// Returns when there is room for the next upload. The file is removed once it has arrived.
    func startUpload(fileAt path: String, to key: String) throws {
        let body = try ObjectBody(fileAt: path) { try advanceUploads() }
        uploads[client.start(.write(key: prefix + key, body))] = (path, body.bytes)
        try advanceUploads()
        while uploads.count >= Self.transfersMaximum
            || uploads.values.reduce(0, { $0 + $1.bytes }) > Self.uploadingBytesMaximum
        {
            _ = try answers()
        }
    }

    /// Lets the uploads make progress, without waiting. Call it during other long work, because
    /// servers abort an upload that pauses.
    func advanceUploads() throws(ControlFailure) { _ = try answers(within: .zero) }

    func finishUploads() throws(ControlFailure) {
        while !uploads.isEmpty { _ = try answers() }
    }

    func delete(_ keys: [String]) throws(ControlFailure) {
        var running = Set(keys.map { client.start(.delete(key: prefix + $0)) })
        while !running.isEmpty { running.subtract(try answers().map(\.id)) }
    }

    // MARK: Requests

    /// Performs requests of the kind that nodes make for their attachment parts. The results are in
    /// the order of the requests.
    func results(of requests: [ObjectRequest]) throws -> [ObjectResult] {
        let calls = try requests.map { try ObjectCall($0) }
        var results = [ObjectResult?](repeating: nil, count: calls.count)
        try run(calls.map(\.request)) { index, body in
            results[index] = calls[index].result(of: .success(body))
        }
        return results.compactMap(\.self)
    }

    /// Runs several requests at a time.
    private func run(
        _ requests: [BucketRequest], receive: (_ index: Int, _ body: [UInt8]?) -> Void
    ) throws(ControlFailure) {
        var running: [HTTPTransfer.ID: Int] = [:]
        var rest = requests.indices
        while !rest.isEmpty || !running.isEmpty {
            while running.count < Self.transfersMaximum, let index = rest.popFirst() {
                running[client.start(requests[index])] = index
            }
            for (id, body) in try answers() {
                if let index = running.removeValue(forKey: id) { receive(index, body) }
            }
        }
    }

    /// Returns the body of the answer; nil if there is no such object.
    private func perform(_ request: BucketRequest) throws(ControlFailure) -> [UInt8]? {
        let id = client.start(request)
        while true {
            if let answer = try answers().first(where: { $0.id == id }) { return answer.body }
        }
    }

    /// Lets all requests make progress, and throws if one has failed for good.
    private func answers(
        within limit: Duration = .seconds(1)
    ) throws(ControlFailure) -> [(id: HTTPTransfer.ID, body: [UInt8]?)] {
        try translating { try lease?.renewIfDue() }
        var answers: [(id: HTTPTransfer.ID, body: [UInt8]?)] = []
        for finished in client.wait(until: SystemClock.instant() + limit) {
            switch finished.result {
            case .success(let body): answers.append((finished.id, body))
            case .failure(let failure): throw .bad("\(failure)")
            }
            expiry = expiry ?? finished.lifecycle.expiry
            guard let path = uploads.removeValue(forKey: finished.id)?.path else { continue }
            let name = String(path.split(separator: "/").last ?? "")
            _ = try address.access { try Folder(path).parent.remove(name) }
        }
        if let notice = client.takeNotice() { StandardError.write("clusterctl: \(notice)\n") }
        return answers
    }
}

extension BucketAddress {
    /// Runs `body`, and turns its errors into failures that name this address.
    func access<Value>(_ body: () throws -> Value) throws(ControlFailure) -> Value {
        do {
            return try body()
        } catch {
            throw error as? ControlFailure ?? .bad("\(self): \(error)")
        }
    }
}
