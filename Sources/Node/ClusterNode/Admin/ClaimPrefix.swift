import Admin
import AdminWire
import Base
import CrossGroup
import MessageWire

/// Makes this cluster the owner of a key prefix in an S3 bucket, and then gives the address to all
/// message groups.
///
/// Only one cluster may change the objects under a prefix. The object `owner` under the prefix has
/// that cluster's id. `start` runs again with the bucket's answer to each request.
struct ClaimPrefix: ResumedSteps {
    enum Phase {
        /// Reads the prefix's object `owner`.
        case reading
        /// Checks that no enclosing prefix belongs to a cluster. That cluster's operator might one
        /// day delete everything under the enclosing prefix, including this cluster's objects.
        case readingOuter(String)
        /// Checks that the prefix is empty. `wasUsed` says that this cluster has used it before.
        case listing(wasUsed: Bool)
        /// Creates the object `owner`. `OwnerClaim` has the steps, which let at most one of two
        /// competing clusters win.
        case claiming(OwnerClaim)
    }

    let order: BucketOrder
    /// Whether some message group already uses the prefix.
    let isInUse: Bool
    var phase = Phase.reading
    var result: AwaitedResult?

    private var address: String { order.address }
    var change: AuditedChange.Request? { .bucket(action: "on \(address)") }

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        let (id, key) = (node.tables.clusterID ?? .unknown, ObjectRequest.ownerKey)
        guard let own = id.ownerObject else {
            return [.respond(.refusal(503, "not_ready", "the cluster has no id yet"))]
        }
        guard case .object(let found, _) = result else { return go(to: .reading, .read(key: key)) }
        let newClaim = OwnerClaim(of: address, for: own)
        switch (phase, found) {
        case (.readingOuter(let outer), .bytes(let owner)) where owner.count == own.count:
            return [.refusing("\(address) is inside \(outer), a cluster's prefix: choose another")]
        // Go on even after a failure, because the access key may be limited to the prefix.
        case (.readingOuter(let outer), _): return readOwner(above: outer)
        case (.claiming(let claim), _): return proceed(with: claim, after: found)
        case (.reading, .bytes(own)) where isInUse || order.allowsReuse:
            return proceed(with: newClaim, after: found)
        // This cluster has used the prefix before, so it must be empty. The operator may still be
        // deleting its objects, and would delete the new ones too.
        case (.reading, .bytes(own)): return go(to: .listing(wasUsed: true), .list(token: nil))
        // Once groups use the prefix, a missing `owner` means a wrong server or lost objects.
        case (.reading, .missing) where !isInUse: return readOwner(above: address)
        case (.reading, _):
            return [AdminDirective(wrongOwner: found, of: address, expecting: id)]
        case (.listing(let wasUsed), .page(let objects, let next)):
            // The objects that `OwnerClaim` writes are allowed: an earlier, interrupted attempt to
            // claim the prefix may have written them since `owner` was read.
            guard objects.allSatisfy({ OwnerClaim.writes($0.key) }) else {
                let reuse =
                    wasUsed ? ". If nothing is deleting its objects, you can add --reuse" : ""
                return [.refusing("\(address) is not empty: choose a new prefix\(reuse)")]
            }
            if let next { return go(to: phase, .list(token: next)) }
            return go(to: .claiming(newClaim), .read(key: key))
        case (.listing, _): return [AdminDirective(failing: found)]
        }
    }

    private func proceed(with claim: OwnerClaim, after result: ObjectResult) -> [AdminDirective] {
        var (claim, next) = (claim, self)
        switch claim.next(after: result) {
        case .request(let request):
            next.phase = .claiming(claim)
            return [.request(request.action, at: request.address, next)]
        case .claimed: return [.tellGroups(.turnOn(address: address), as: "on \(address)")]
        case .refused(let reason): return [.refusing(reason)]
        case .failed(let result): return [AdminDirective(failing: result)]
        }
    }

    /// Reads the owner of the prefix that encloses `inner`. If there is only the bucket itself, it
    /// goes on to the listing.
    private func readOwner(above inner: String) -> [AdminDirective] {
        let names = inner.split(separator: "/").dropFirst().dropLast()
        guard names.count > 1 else { return go(to: .listing(wasUsed: false), .list(token: nil)) }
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
