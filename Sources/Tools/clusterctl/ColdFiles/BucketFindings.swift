import Base

/// The result of a `BucketCheck`, which compares the objects in the bucket with the attachment
/// parts that the cluster keeps there. It counts all objects, but keeps the keys of at most
/// `namesMaximum` objects of each kind.
struct BucketFindings {
    /// What was found or done for one object. These kinds need explaining:
    ///
    /// - `archived`: the object is in a storage class that cannot be read directly.
    /// - `stray`: its group does not have the part, and can never get it.
    /// - `unknown`: its name is not that of a part, or its group has not reached the part's flush.
    /// - `restored`: the check has uploaded it again, from a backup or a node's copy.
    /// - `lost`: the check has deleted the part's attachment, because of `--accept-loss`.
    /// - `deleted`: it was a stray, and the check has deleted it.
    enum Kind: String, CaseIterable {
        case missing, damaged, archived, unreadable, stray, unknown, restored, lost, deleted
    }

    static let namesMaximum = 1_000

    let address: String
    var coldPartsCount = 0
    var objectsCount = 0
    /// Why nodes cannot use the bucket, as sentences.
    var faults: [String] = []
    var warnings: [String] = []
    /// How many objects were compared with the hashes of their parts.
    var readCount = 0
    /// Whether some objects were judged only by the listing, and not read.
    var isSampled = false
    /// Why the first unreadable object could not be read.
    var readFailure: String?
    private var counts: [Kind: Int] = [:]
    private var named: [(kind: Kind, key: String)] = []

    init(address: String) { self.address = address }

    static func advice(onExpiry expiry: String) -> String {
        "remove the rule of the bucket that deletes its objects (\(Table.printable(expiry)))."
            + " Until then, the nodes evict no more local copies"
    }

    func count(of kind: Kind) -> Int { counts[kind] ?? 0 }

    mutating func add(_ kind: Kind, _ key: String) {
        counts[kind, default: 0] += 1
        if counts[kind, default: 0] <= Self.namesMaximum { named.append((kind, key)) }
    }

    var isSound: Bool { faults.isEmpty && !lacksObjects && counts[.stray] == nil }
    private var lacksObjects: Bool {
        [.missing, .damaged, .archived, .unreadable].contains { count(of: $0) > 0 }
    }

    var summary: String {
        let found = Kind.allCases.compactMap { kind in counts[kind].map { ", \($0) \(kind)" } }
        return "\(address): \(Quantity.counted(coldPartsCount, "cold part", "cold parts")),"
            + " \(Quantity.counted(objectsCount, "object", "objects"))" + found.joined()
    }

    var lines: [String] {
        var lines = named.map { "\($0.kind) \(Table.printable($0.key))" } + faults + [summary]
        if isSampled {
            lines.append("read \(readCount) of the objects; --contents reads all")
        }
        if let readFailure, counts[.unreadable] != nil {
            lines.append(Table.printable(readFailure))
        }
        if counts[.archived] != nil {
            lines.append(
                "remove the rule of the bucket that archives objects. If no backup has them, have"
                    + " the service restore them, and copy them to a readable storage class")
        }
        if lacksObjects {
            lines.append("put objects back with \"clusterctl bucket check --from BACKUP\"")
        } else {
            lines.append("no object is missing")
        }
        if counts[.damaged] != nil || counts[.unreadable] != nil {
            lines.append("if an object is broken for good, delete it: it then counts as missing")
        }
        if counts[.missing] != nil || counts[.stray] != nil {
            lines.append(
                "\"clusterctl bucket check --accept-loss\" deletes strays and incomplete attachments"
            )
        }
        return lines
    }

    var json: String {
        var json: JSONObject = [
            "address": .text(address), "cold_parts": .integer(Int64(coldPartsCount)),
            "objects": .integer(Int64(objectsCount)), "faults": .array(faults.map { .text($0) }),
            "read": .integer(Int64(readCount)),
        ]
        for kind in Kind.allCases { json.set("\(kind)", to: .integer(Int64(counts[kind] ?? 0))) }
        let list = named.map { kind, key -> JSONValue in
            ["kind": .text("\(kind)"), "key": .text(key)]
        }
        json.set("findings", to: .array(list))
        return JSONValue.object(json).encoded().line
    }
}
