import Backup
import Base
import SystemIO

/// The objects below one prefix of an S3 bucket.
struct Bucket: ObjectStore {
    /// For manifests and lists of erasures.
    private static let readBytesMaximum = 1 << 30
    /// A page has 1,000 keys.
    private static let pageBytesMaximum = 8 << 20
    private static let pagesMaximum = 20_000
    private static let pieceBytes = 1 << 20

    let address: BucketAddress
    let requests: BucketRequests

    private var prefix: String { address.path.map { $0 + "/" }.joined() }

    // MARK: Listing

    func folders() throws(ControlFailure) -> [String] {
        var folders: [String] = []
        try list("", delimiter: "/") { page in
            for name in page.all("CommonPrefixes").compactMap({ $0["Prefix"] }) {
                folders.append(String(name.dropFirst(prefix.count).dropLast()))
            }
            return true
        }
        return folders
    }

    func objects(startingWith start: String) throws(ControlFailure) -> [StoredObject] {
        var objects: [StoredObject] = []
        try list(start, delimiter: nil) { page in
            for row in page.all("Contents") {
                guard let key = row["Key"], key.utf8.starts(with: (prefix + start).utf8),
                    let bytes = row["Size"].flatMap({ Int($0) }),
                    let modified = row["LastModified"], modified.prefix(4).allSatisfy(\.isNumber),
                    modified.hasSuffix("Z") || modified.hasSuffix("+00:00")
                else { return false }
                let name = String(decoding: key.utf8.dropFirst(prefix.utf8.count), as: UTF8.self)
                objects.append(StoredObject(key: name, bytes: bytes, modified: modified))
            }
            return true
        }
        return objects
    }

    /// - Parameter read: returns false for a page that it cannot read.
    private func list(
        _ start: String, delimiter: String?, _ read: (XMLText) -> Bool
    ) throws(ControlFailure) {
        let action = "list \(address)/\(start)"
        var token: String?
        for _ in 0..<Self.pagesMaximum {
            // The signature needs the names in this order.
            let fields = [
                ("continuation-token", token), ("delimiter", delimiter), ("list-type", "2"),
                ("prefix", prefix + start),
            ]
            let query = fields.compactMap { name, value in
                value.flatMap { $0.isEmpty ? nil : "\(name)=\(Self.escaped($0))" }
            }
            var request = requests.request(.get, "?" + query.joined(separator: "&"))
            request.answerBytesMaximum = Self.pageBytesMaximum
            let body = try requests.perform(request, to: action) ?? []
            guard let page = XMLText(body).all("ListBucketResult").first, read(page) else {
                throw .bad("cannot \(action): the answer is no listing. Check AWS_ENDPOINT_URL")
            }
            guard page["IsTruncated"] == "true" else { return }
            guard let next = page["NextContinuationToken"], next != token, !next.isEmpty else {
                throw .bad("cannot \(action): the server does not name the next page")
            }
            token = next
        }
        throw .bad("cannot \(action): the listing has over \(Self.pagesMaximum) pages")
    }

    /// Source: RFC 3986 §2.3. The signature needs all other bytes escaped, in capitals.
    private static func escaped(_ text: String) -> String {
        text.utf8.map { byte in
            let character = Character(Unicode.Scalar(byte))
            let isPlain =
                character.isASCII
                && (character.isLetter || character.isNumber || "-._~".contains(character))
            return isPlain ? String(character) : "%" + HexDigits.encode(Bytes([byte])).uppercased()
        }.joined()
    }

    // MARK: Reading

    func read(_ key: String) throws(ControlFailure) -> Bytes? {
        var request = requests.request(.get, target(key))
        request.answerBytesMaximum = Self.readBytesMaximum
        return try requests.perform(request, to: "read \(address)/\(key)").map { Bytes($0) }
    }

    func matches(_ key: String, fileAt path: String, in range: Range<Int>) throws -> Bool {
        let header = "Range: bytes=\(range.lowerBound)-\(range.upperBound - 1)"
        let request = requests.request(.get, target(key), headers: [header])
        let stored = try requests.perform(request, to: "read \(address)/\(key)")
        return try stored == OpenFile(path, .read).read(range).array
    }

    /// Returns false if there is no such object.
    func download(_ key: String, bytes: Int, to path: String) throws(ControlFailure) -> Bool {
        var request = requests.request(.get, target(key))
        request.destination = path
        // The checks of a backup name a file that is a little too long better than a transfer can.
        request.answerBytesMaximum = min(bytes, .max / 2) + Self.pieceBytes
        return try requests.perform(request, moving: bytes, to: "read \(address)/\(key)") != nil
    }

    // MARK: Changing

    func write(_ bytes: Bytes, to key: String) throws(ControlFailure) {
        var request = requests.request(.put, target(key), digest: SHA256.hash(bytes))
        request.source = .bytes(bytes.array)
        try put(request, of: bytes.count, to: key)
    }

    func upload(fileAt path: String, to key: String) throws {
        let file = try OpenFile(path, .read)
        let count = try file.byteCount
        var hash = SHA256()
        for offset in stride(from: 0, to: count, by: Self.pieceBytes) {
            hash.update(try file.read(offset..<min(count, offset + Self.pieceBytes)))
            try requests.lease?.renewIfDue()
        }
        var request = requests.request(.put, target(key), digest: hash.finish())
        request.source = .file(path)
        try put(request, of: count, to: key)
    }

    func delete(_ key: String) throws(ControlFailure) {
        let request = requests.request(.delete, target(key))
        _ = try requests.perform(request, to: "delete \(address)/\(key)")
    }

    private func put(_ request: HTTPTransfer, of bytes: Int, to key: String) throws(ControlFailure)
    {
        let action = "write \(address)/\(key)"
        guard try requests.perform(request, moving: bytes, to: action) != nil else {
            throw .bad("cannot \(action): the server answers 404. Check AWS_ENDPOINT_URL")
        }
    }

    /// Addresses and the names of a backup's files have no characters that need an escape.
    private func target(_ key: String) -> String { "/\(prefix)\(key)" }
}

extension BucketAddress {
    /// Carries out work on the bucket. Its failures name the address, or a file of this machine.
    func access<Value>(_ body: () throws -> Value) throws(ControlFailure) -> Value {
        do {
            return try body()
        } catch {
            throw error as? ControlFailure ?? .bad("\(self): \(error)")
        }
    }
}
