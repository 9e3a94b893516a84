import Base
import FaultTesting

/// An S3 server with faults. It can outlive a cluster, and serve a restored copy too.
///
/// A leader deletes each object twice, a day apart, and assumes that no write is later than that.
/// In the simulator, that day takes 3 s. So changes land up to 2 s late, and the bucket refuses a
/// write that comes over 2 s after the object's first deletion.
///
/// In a trace, each request to the bucket has a line with `bucket:`, its result and its fault.
/// Search for the digits of an attachment's id to follow one file.
struct SimulatedBucket: Sendable {
    enum Fault: CaseIterable, Sendable {
        case refuses, hangs, actsWithoutAnswer, landsLate, returnsWrongBytes, dropsWrite
        /// The node's S3 client would retry, so the request succeeds only at its timeout.
        case throttles

        var counted: CheckedCase {
            switch self {
            case .refuses: .bucketRefusals
            case .hangs: .bucketHangs
            case .actsWithoutAnswer: .unansweredChanges
            case .landsLate: .lateChanges
            case .returnsWrongBytes: .wrongReads
            case .dropsWrite: .droppedWrites
            case .throttles: .throttledRequests
            }
        }

        func applies(to action: ObjectRequest.Action) -> Bool {
            switch action {
            case .list: [.refuses, .hangs, .throttles].contains(self)
            case .read: [.refuses, .hangs, .throttles, .returnsWrongBytes].contains(self)
            case .write: self != .returnsWrongBytes
            case .writeIfAbsent, .delete: self != .returnsWrongBytes && self != .dropsWrite
            }
        }
    }

    /// The objects under one address.
    struct Prefix: Sendable {
        var objects = SortedMap<String, Bytes>()
        /// The cluster that has written the object `owner`.
        var owner: BucketWatch.ClusterIdentity?
        /// What the bucket's answers announce about a lifecycle rule that will delete objects.
        var expiry: String?
        /// Whether that rule spares the object `owner`, as a rule for large objects would.
        var expiresOnlyParts = false
        /// The keys of archived objects, which cannot be read until they are written again.
        var archived: Set<String> = []

        var parts: [AttachmentPart] { objects.keys.compactMap(AttachmentPart.init(objectKey:)) }

        func hasIntact(_ part: AttachmentPart) -> Bool {
            objects[part.objectKey].map(part.matches) == true && !archived.contains(part.objectKey)
        }

        func expiry(for action: ObjectRequest.Action) -> String? {
            guard case .read(let key) = action else { return nil }
            return expiresOnlyParts && key == ObjectRequest.ownerKey ? nil : expiry
        }

        /// Replaces the object `owner`.
        ///
        /// - Parameter identity: the new owner; nil to delete the object.
        mutating func handOver(to identity: BucketWatch.ClusterIdentity?) {
            objects[ObjectRequest.ownerKey] = identity.map { Bytes("\($0)\n") }
            owner = identity
        }
    }

    /// A write or a deletion that takes effect after its failure was reported.
    struct LateChange: Sendable {
        let request: ObjectRequest
        let time: WorldTime
    }

    private static let pageObjectsCount = 3

    var random: SeededRandom
    var lateChanges: [LateChange] = []
    /// Each request draws one of the faults that apply to it, with this probability.
    var faults: (kinds: [Fault], probability: Double) = ([], 0)
    private var prefixes = SortedMap<String, Prefix>()

    init(_ chance: Chance) { random = chance.stream(.nemesis, member: 50) }

    subscript(address: String) -> Prefix {
        get { prefixes[address] ?? Prefix() }
        set { prefixes[address] = newValue }
    }

    mutating func drawFault(for action: ObjectRequest.Action) -> Fault? {
        let kinds = faults.kinds.filter { $0.applies(to: action) }
        return !kinds.isEmpty && random.chance(faults.probability) ? random.choice(of: kinds) : nil
    }

    /// Carries a request out without a fault.
    @discardableResult
    mutating func perform(_ request: ObjectRequest, for identity: BucketWatch.ClusterIdentity)
        -> ObjectResult
    {
        var prefix = self[request.address]
        switch request.action {
        case .read(let key) where prefix.archived.contains(key):
            return .failure("403 InvalidObjectState")
        case .read(let key): return prefix.objects[key].map { .bytes($0) } ?? .missing
        case .list(let token):
            let rest = prefix.objects.map {
                ListedObject(
                    key: $0.key, bytesCount: $0.value.count,
                    isArchived: prefix.archived.contains($0.key))
            }
            .filter { $0.key > token ?? "" }
            let page = Array(rest.prefix(Self.pageObjectsCount))
            return .page(page, next: page.count < rest.count ? page.last?.key : nil)
        case .writeIfAbsent(let key, _) where prefix.objects[key] != nil: return .exists
        case .write(let key, let bytes), .writeIfAbsent(let key, let bytes):
            prefix.objects[key] = bytes
            prefix.archived.remove(key)
            if key == ObjectRequest.ownerKey { prefix.owner = identity }
        case .delete(let key): prefix.objects[key] = nil
        }
        self[request.address] = prefix
        return .done
    }

    /// Flips a bit of a read's result, cuts it short, or replaces it by the page of a proxy.
    mutating func falsify(_ result: ObjectResult) -> ObjectResult {
        guard case .bytes(let bytes) = result, !bytes.isEmpty, random.chance(0.9) else {
            return .bytes("<html>Please log in</html>")
        }
        let place = random.below(bytes.count)
        guard random.chance(0.8) else { return .bytes(bytes.slice(0..<place)) }
        var changed = bytes.array
        changed[place] ^= 1
        return .bytes(Bytes(changed))
    }
}

extension ObjectRequest {
    /// The request's line in the transcript.
    var text: String {
        switch action {
        case .read(let key): "read \(address)/\(key)"
        case .write(let key, _): "write \(address)/\(key)"
        case .writeIfAbsent(let key, _): "create \(address)/\(key)"
        case .delete(let key): "delete \(address)/\(key)"
        case .list(let token): "list \(address) after \(token ?? "nothing")"
        }
    }

    var writtenPart: AttachmentPart? {
        if case .write(let key, _) = action { AttachmentPart(objectKey: key) } else { nil }
    }
}

extension ObjectResult {
    var text: String {
        if case .bytes(let bytes) = self { "\(bytes.count) bytes" } else { "\(self)" }
    }
}
