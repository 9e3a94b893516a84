import Base
import CrossGroup
import Testing

@Suite("Claims of a prefix on a server without If-None-Match")
struct OwnerClaimTests {
    private static let address = "s3://files/chat"
    private var objects = SortedMap<String, Bytes>()

    private mutating func perform(_ request: ObjectRequest) -> ObjectResult {
        let folder = request.address + "/"
        switch request.action {
        case .read(let key): return objects[folder + key].map { .bytes($0) } ?? .missing
        case .write(let key, let bytes), .writeIfAbsent(let key, let bytes):
            objects[folder + key] = bytes
            return .done
        case .list:
            let keys = objects.keys.filter { $0.hasPrefix(folder) }.map {
                $0.dropFirst(folder.count)
            }
            return .page(keys.map { ListedObject(key: String($0), bytesCount: 1) }, next: nil)
        case .delete: return .failure("a claim must delete nothing")
        }
    }

    /// Each bit of `order` says which of two clusters makes the next request.
    private mutating func race(order: Int) -> [OwnerClaim.Step] {
        objects = SortedMap()
        var claims = (["a\n", "b\n"] as [Bytes]).map {
            OwnerClaim(of: Self.address, for: $0)
        }
        let first = OwnerClaim.Step.request(ObjectRequest(.read(key: "owner"), at: Self.address))
        var steps = [first, first]
        for cluster in (0..<12).map({ order >> $0 & 1 }) {
            guard case .request(let request) = steps[cluster] else { continue }
            steps[cluster] = claims[cluster].next(after: perform(request))
        }
        return steps
    }

    @Test mutating func `at most one of two clusters succeeds, in any order of requests`() {
        let orders = (0..<4_096).filter { $0.nonzeroBitCount == 6 }
        let winnersCounts = orders.map { race(order: $0).count { $0 == .claimed } }
        #expect(winnersCounts.max() == 1)
    }
}
