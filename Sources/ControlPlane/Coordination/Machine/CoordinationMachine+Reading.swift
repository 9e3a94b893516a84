public import Base
public import ZooKeeperWire

// Reads of the state after the last command applied here, with ZooKeeper's errors. They do not
// validate paths, since an invalid path names no znode. The empty path is the root.
extension CoordinationMachine {
    /// Answers `exists`. It needs read permission, as since ZooKeeper 3.8.4 (CVE-2024-23944).
    public func stat(
        at path: ZnodePath, for identities: [AccessIdentity]
    ) throws(ZooKeeperError) -> ZnodeStat {
        if path.containsNull { throw .badArguments }
        return shown(try readable(path, .read, identities)).stat
    }

    public func data(
        at path: ZnodePath, for identities: [AccessIdentity]
    ) throws(ZooKeeperError) -> (data: Bytes?, stat: ZnodeStat) {
        shown(try readable(path, .read, identities))
    }

    /// Returns the children's names in the order of their creation.
    ///
    /// - Parameter bytesMaximum: `marshallingError` is thrown if the names take more in a reply.
    public func children(
        at path: ZnodePath, for identities: [AccessIdentity], bytesMaximum: Int = .max
    ) throws(ZooKeeperError) -> (names: [Bytes], stat: ZnodeStat) {
        let slot = try readable(path, .read, identities)
        let names = tree.children(of: slot).map { tree[$0].path.name }
        guard names.encodedBytes <= bytesMaximum else { throw .marshallingError }
        return (names, tree[slot].stat)
    }

    /// Returns the ACL to clients that may read or administer the znode. Only the latter see
    /// password hashes.
    public func access(
        at path: ZnodePath, for identities: [AccessIdentity]
    ) throws(ZooKeeperError) -> (entries: [AccessEntry], stat: ZnodeStat) {
        let slot = try readable(path, [.read, .admin], identities)
        let access = tree[slot].access
        let isAdministrator = access.allows(.admin, for: identities)
        return (isAdministrator ? access.entries : access.masked, tree[slot].stat)
    }

    /// Returns the number of descendants.
    public func descendantsCount(
        at path: ZnodePath, for identities: [AccessIdentity]
    ) throws(ZooKeeperError) -> Int {
        tree.subtrees.size(of: try readable(path, .read, identities)).count - 1
    }

    /// Returns the results of a multiRead. Each operation succeeds or fails on its own.
    ///
    /// - Parameter bytesMaximum: `marshallingError` is thrown if all results together take more.
    ///   No more than that is read.
    public func results(
        of operations: [MultiReadOperation], for identities: [AccessIdentity], bytesMaximum: Int
    ) throws(ZooKeeperError) -> [MultiResult] {
        var results: [MultiResult] = []
        var left = bytesMaximum
        for operation in operations {
            let result = result(of: operation, for: identities)
            left -= result.encodedBytesMaximum
            guard left >= 0 else { throw .marshallingError }
            results.append(result)
        }
        return results
    }

    private func result(
        of operation: MultiReadOperation, for identities: [AccessIdentity]
    ) -> MultiResult {
        do throws(ZooKeeperError) {
            switch operation {
            case .getData(let path):
                let (data, stat) = try data(at: path, for: identities)
                return .data(data, stat)
            case .getChildren(let path):
                return .children(try children(at: path, for: identities).names)
            }
        } catch {
            return .failed(error)
        }
    }

    /// Returns the session's ephemeral znodes whose paths begin with `prefix`, sorted by path.
    public func ephemerals(
        of session: CoordinationSessionID, prefix: Bytes = Bytes()
    ) -> [ZnodePath] {
        guard let state = sessions[session] else { return [] }
        return state.ephemerals.slots.map { tree[$0].path }.filter { path in
            path.bytes.count >= prefix.count && path.bytes.slice(0..<prefix.count) == prefix
        }
    }

    // MARK: Sessions

    /// Returns nil once the session has ended and its last znode is deleted.
    public func session(_ id: CoordinationSessionID) -> CoordinationSession? {
        sessions[id]?.described(as: id)
    }

    /// All sessions, sorted by id.
    public var allSessions: [CoordinationSession] {
        sessions.ids.compactMap { session($0) }
    }

    /// The number of ended sessions whose ephemeral znodes are not all deleted yet.
    public var closingSessionsCount: Int { closing.count }

    /// Returns the znode's index in `tree`, if it exists and the client has one of the permissions.
    private func readable(
        _ path: ZnodePath, _ permissions: Permissions, _ identities: [AccessIdentity]
    ) throws(ZooKeeperError) -> UInt32 {
        let path = path.bytes.isEmpty ? .root : path
        guard let slot = tree.slot(at: path) else { throw .noNode }
        guard tree[slot].access.allows(permissions, for: identities) else { throw .noAuth }
        return slot
    }
}
