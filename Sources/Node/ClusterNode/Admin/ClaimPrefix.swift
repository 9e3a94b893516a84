import AdminWire
import Base
import MessageWire
import Placement

/// Makes this cluster the owner of a prefix, and then gives the address to all groups.
struct ClaimPrefix: ResumedSteps {
    enum Phase {
        case reading
        /// The operator of an outer prefix would one day delete this one with it.
        case readingOuter(String)
        case listing
        case writing
        case readingBack
        /// A second write must find the object. Otherwise two clusters could both claim it.
        case writingAgain
    }

    let address: String
    let isInUse: Bool
    var phase = Phase.reading
    var result: AwaitedResult?

    var change: AuditedChange.Request? { .bucket(action: "on \(address)") }

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        let (id, key) = (node.tables.clusterID ?? .unknown, ObjectRequest.ownerKey)
        guard let own = id.ownerObject else {
            return [.respond(.refusal(503, "not_ready", "the cluster has no id yet"))]
        }
        guard case .object(let found) = result else { return go(to: .reading, .read(key: key)) }
        switch (phase, found) {
        case (.readingOuter(let outer), .bytes(let owner)) where owner.count == own.count:
            return [.refusing("\(address) is inside \(outer), a cluster's prefix: choose another")]
        // A failure is no obstacle, because the key may be limited to the prefix.
        case (.readingOuter(let outer), _): return readOwner(above: outer)
        case (_, .bytes(own)): return go(to: .writingAgain, .writeIfAbsent(key: key, own))
        // Once groups use the prefix, a missing owner means a wrong server or lost objects.
        case (.reading, .missing) where !isInUse: return readOwner(above: address)
        case (.reading, _), (.readingBack, .bytes):
            return [AdminDirective(wrongOwner: found, of: address, expecting: id)]
        case (.listing, .page(let objects, let next)):
            // The write of an interrupted order may have arrived since the read.
            guard objects.allSatisfy({ $0.key == key }) else {
                return [.refusing("\(address) is not empty: choose a new prefix")]
            }
            if let next { return go(to: .listing, .list(token: next)) }
            return go(to: .writing, .writeIfAbsent(key: key, own))
        case (.writing, .done), (.writing, .exists): return go(to: .readingBack, .read(key: key))
        case (.writingAgain, .exists):
            return [.tellGroups(.turnOn(address: address), as: "on \(address)")]
        case (.writingAgain, .done):
            return [.refusing("the server ignores If-None-Match, which keeps clusters apart")]
        case (_, _): return [AdminDirective(failing: found)]
        }
    }

    /// Goes on to the listing if only the bucket itself is above the prefix.
    private func readOwner(above inner: String) -> [AdminDirective] {
        let names = inner.split(separator: "/").dropFirst().dropLast()
        guard names.count > 1 else { return go(to: .listing, .list(token: nil)) }
        let outer = "s3://" + names.joined(separator: "/")
        var next = self
        next.phase = .readingOuter(outer)
        return [.request(.read(key: ObjectRequest.ownerKey), at: outer, next)]
    }

    private func go(to phase: Phase, _ action: ObjectRequest.Action) -> [AdminDirective] {
        var next = self
        next.phase = phase
        return [.request(action, at: address, next)]
    }
}
