import Base

/// The result of a `BucketCheck`. It counts all objects, and keeps the first names of each kind.
struct BucketFindings {
    enum Kind: String, CaseIterable {
        case missing, damaged, stray, unknown, restored, lost, deleted
    }

    static let namesMaximum = 1_000

    let address: String
    var coldPartsCount = 0
    var objectsCount = 0
    /// Why nodes cannot use the bucket, as sentences.
    var faults: [String] = []
    private var counts: [Kind: Int] = [:]
    private var named: [(kind: Kind, key: String)] = []

    init(address: String) { self.address = address }

    mutating func add(_ kind: Kind, _ key: String) {
        counts[kind, default: 0] += 1
        if counts[kind, default: 0] <= Self.namesMaximum { named.append((kind, key)) }
    }

    var isSound: Bool { faults.isEmpty && !lacksObjects && counts[.stray] == nil }
    private var lacksObjects: Bool { counts[.missing] != nil || counts[.damaged] != nil }

    var summary: String {
        let found = Kind.allCases.compactMap { kind in counts[kind].map { ", \($0) \(kind)" } }
        return "\(address): \(Quantity.counted(coldPartsCount, "cold part", "cold parts")),"
            + " \(Quantity.counted(objectsCount, "object", "objects"))" + found.joined()
    }

    var lines: [String] {
        var lines = named.map { "\($0.kind) \(Table.printable($0.key))" } + faults + [summary]
        if lacksObjects {
            lines.append("put objects back with \"clusterctl bucket check --from BACKUP\"")
        } else {
            lines.append("no object is missing")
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
        ]
        for kind in Kind.allCases { json.set("\(kind)", to: .integer(Int64(counts[kind] ?? 0))) }
        let list = named.map { kind, key -> JSONValue in
            ["kind": .text("\(kind)"), "key": .text(key)]
        }
        json.set("findings", to: .array(list))
        return JSONValue.object(json).encoded().line
    }
}
