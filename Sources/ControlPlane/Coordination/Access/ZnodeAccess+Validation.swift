internal import Base
internal import ZooKeeperWire

extension ZnodeAccess {
    /// Checks the ACL of a create or setACL request and returns it as it is stored: `auth` is
    /// replaced by the requester's identities, duplicates are removed, and the entries get buffers
    /// of their own.
    ///
    /// Source: Apache ZooKeeper, PrepRequestProcessor.fixupACL.
    static func validated(
        _ entries: [AccessEntry], requestedBy identities: [AccessIdentity]
    ) throws(ZooKeeperError) -> ZnodeAccess {
        if entries.count == 1, entries[0].permissions == .all, entries[0].identity == .anyone {
            return .open
        }
        guard !entries.isEmpty else { throw .invalidACL }
        var kept: [AccessEntry] = []
        var seen = Set<AccessEntry>()
        for entry in entries {
            for fixed in try fixed(entry, by: identities) where seen.insert(fixed).inserted {
                kept.append(fixed.detached())
            }
        }
        return ZnodeAccess(kept)
    }

    /// The entries to store for one requested entry. Throws if its scheme or id is invalid.
    private static func fixed(
        _ entry: AccessEntry, by identities: [AccessIdentity]
    ) throws(ZooKeeperError) -> [AccessEntry] {
        let identity = entry.identity
        switch identity.scheme {
        case AccessScheme.world where identity.id == AccessIdentity.anyone.id: return [entry]
        // This is the scheme `auth`, which stands for all identities of the requester.
        case AccessScheme.session:
            // An address is no proof of identity, so `auth` does not include it.
            let authenticated = identities.filter {
                $0.scheme == AccessScheme.digest || $0.scheme == AccessScheme.sasl
            }
            guard !authenticated.isEmpty else { throw .invalidACL }
            return authenticated.map { AccessEntry(permissions: entry.permissions, identity: $0) }
        case AccessScheme.digest where identity.id.count(of: UInt8(ascii: ":")) == 1:
            return [entry]
        case AccessScheme.address where AddressBlock(identity.id) != nil: return [entry]
        case AccessScheme.sasl where !identity.id.isEmpty: return [entry]
        // This scheme identifies the cluster's own programs. Only they may name it in an ACL.
        case AccessScheme.cluster
        where identities.contains { $0.scheme == AccessScheme.cluster }:
            return [entry]
        default: throw .invalidACL
        }
    }

    /// The ACL as clients without admin permission see it: without password hashes.
    var masked: [AccessEntry] {
        entries.map { entry in
            guard entry.identity.scheme == AccessScheme.digest else { return entry }
            var masked = entry
            let id = entry.identity.id
            let colon = (0..<id.count).first { id[$0] == UInt8(ascii: ":") } ?? id.count
            masked.identity.id = Bytes(id.slice(0..<colon).array + Array(":x".utf8))
            return masked
        }
    }
}

extension Bytes {
    func count(of byte: UInt8) -> Int {
        withUnsafeBytes { bytes in bytes.reduce(0) { $1 == byte ? $0 + 1 : $0 } }
    }
}
