internal import Base
public import ZooKeeperWire

/// The access control list (ACL) of a znode.
public enum ZnodeAccess: Hashable, Sendable {
    /// Everyone has all permissions, as on most znodes.
    case open
    case listed([AccessEntry])

    /// - Precondition: `entries` is not empty. They are not copied, so the caller must detach them
    ///   from a received frame.
    init(_ entries: [AccessEntry]) {
        self = entries == AccessEntry.openToAll ? .open : .listed(entries)
    }

    public var entries: [AccessEntry] {
        switch self {
        case .open: AccessEntry.openToAll
        case .listed(let entries): entries
        }
    }

    /// The approximate bytes that the ACL takes in a snapshot and in memory.
    var storedBytes: Int {
        guard case .listed(let entries) = self else { return 0 }
        return entries.reduce(0) { $0 + $1.identity.storedBytes }
    }

    /// Returns whether one of `identities`, or everyone, has one of `permissions`.
    ///
    /// An identity of scheme `super` has all permissions. Identities of scheme `ip` are addresses,
    /// which match an equal address or a block that contains them. Those of all other schemes are
    /// compared as bytes.
    public func allows(
        _ permissions: Permissions, for identities: [AccessIdentity]
    ) -> Bool {
        guard case .listed(let entries) = self else { return true }
        if identities.contains(where: { $0.scheme == AccessScheme.superuser }) { return true }
        for entry in entries where !entry.permissions.isDisjoint(with: permissions) {
            if entry.identity == .anyone { return true }
            for identity in identities where identity.scheme == entry.identity.scheme {
                if Self.matches(identity.id, entry.identity) { return true }
            }
        }
        return false
    }

    private static func matches(_ id: Bytes, _ allowed: AccessIdentity) -> Bool {
        guard allowed.scheme == AccessScheme.address else { return id == allowed.id }
        guard let block = AddressBlock(allowed.id), let address = AddressBlock(id) else {
            return false
        }
        return block.contains(address)
    }
}

extension AccessIdentity {
    /// The bytes of an ACL entry with this identity: the scheme, the id, their two lengths, and the
    /// permissions.
    var storedBytes: Int { 12 + scheme.count + id.count }
}

/// The schemes that ACLs and identities may have.
enum AccessScheme {
    static let world: Bytes = "world"
    /// In a request's ACL, this stands for all identities that the connection has proved.
    static let session: Bytes = "auth"
    static let digest: Bytes = "digest"
    static let address: Bytes = "ip"
    static let sasl: Bytes = "sasl"
    static let superuser: Bytes = "super"
    /// The cluster's own programs, which may write below `/rookery`.
    static let cluster: Bytes = "rookery"
}
