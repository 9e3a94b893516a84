import Base

/// The bucket of a `Cluster`. It answers at once.
struct MemoryBucket {
    /// The objects by their whole addresses.
    var objects = SortedMap<String, Bytes>()
    var nodesWithoutKey: Set<Int> = []
    var ignoresCondition = false

    mutating func answer(_ request: ObjectRequest, of node: Int) -> ObjectResult {
        guard !nodesWithoutKey.contains(node) else { return .failure("no key") }
        let prefix = request.address + "/"
        switch request.action {
        case .read(let key): return objects[prefix + key].map(ObjectResult.bytes) ?? .missing
        case .writeIfAbsent(let key, _) where objects[prefix + key] != nil && !ignoresCondition:
            return .exists
        case .write(let key, let bytes), .writeIfAbsent(let key, let bytes):
            objects[prefix + key] = bytes
        case .delete(let key): objects[prefix + key] = nil
        case .list:
            let listed = objects.filter { $0.key.hasPrefix(prefix) }.map {
                ListedObject(
                    key: String($0.key.dropFirst(prefix.count)), bytesCount: $0.value.count)
            }
            return .page(listed, next: nil)
        }
        return .done
    }
}
