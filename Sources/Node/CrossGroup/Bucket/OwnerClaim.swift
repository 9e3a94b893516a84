public import Base

/// Makes this cluster the owner of a prefix in an S3 bucket, by creating the object `owner` with
/// the cluster's id. Two clusters that shared a prefix would delete each other's attachments, so at
/// most one of them may succeed.
///
///     read `owner` ──▶ create it ──▶ read it ──▶ create it again ──refused──▶ claimed
///                                                  └─accepted──▶ write a marker ──▶ list markers
///
/// Both creations use `If-None-Match`, so a server that accepts the second one ignores that header.
/// On such a server, each cluster writes an object of its own, a marker, and then lists all
/// markers. So at least one of two clusters sees the other. Markers are never deleted.
///
/// `owner` is written before the marker, because only that write shows whether the server has the
/// header. On a server without it, the loser of a race can overwrite `owner`. The winner then stops
/// and reports that, and no object is lost.
public struct OwnerClaim: Sendable {
    public enum Step: Hashable, Sendable {
        case request(ObjectRequest)
        case claimed
        /// The reason, for operators.
        case refused(String)
        /// The bucket has returned an unexpected result.
        case failed(ObjectResult)
    }

    private enum Phase { case reading, creating, readingBack, creatingAgain, marking, listing }

    private static let markerFolder = "\(ObjectRequest.ownerKey)-claims"

    private let address: String
    private let owner: Bytes
    private var phase = Phase.reading
    private var hasListedOwnMarker = false

    /// - Parameter address: the bucket with its prefix.
    /// - Parameter owner: the content of the object `owner` if it names this cluster.
    public init(of address: String, for owner: Bytes) {
        (self.address, self.owner) = (address, owner)
    }

    /// Whether a claim writes objects with such a key.
    public static func writes(_ key: String) -> Bool {
        key == ObjectRequest.ownerKey || key.hasPrefix(markerFolder + "/")
    }

    private var marker: String { (owner.text ?? "").filter { !$0.isNewline } }

    /// - Parameter result: at first that of a read of `owner`, and then that of the last step.
    public mutating func next(after result: ObjectResult) -> Step {
        let key = ObjectRequest.ownerKey
        switch (phase, result) {
        case (.reading, .missing): return go(to: .creating, .writeIfAbsent(key: key, owner))
        case (.creating, .done), (.creating, .exists): return go(to: .readingBack, .read(key: key))
        case (_, .bytes(owner)): return go(to: .creatingAgain, .writeIfAbsent(key: key, owner))
        case (_, .bytes): return .refused("\(address)/\(key) names another cluster")
        case (.creatingAgain, .exists): return .claimed
        case (.creatingAgain, .done):
            return go(to: .marking, .write(key: "\(Self.markerFolder)/\(marker)", owner))
        case (.marking, .done): return listMarkers(from: nil)
        case (.listing, .page(let markers, let token)):
            if let other = markers.first(where: { $0.key != marker }) {
                return .refused(
                    "another cluster has claimed \(address) too. If it does not use the prefix,"
                        + " delete \(Self.markerFolder)/\(LogLine.foreign(other.key)) there")
            }
            if !markers.isEmpty { hasListedOwnMarker = true }
            if let token { return listMarkers(from: token) }
            return hasListedOwnMarker ? .claimed : .failed(result)
        case (_, _): return .failed(result)
        }
    }

    private mutating func go(to next: Phase, _ action: ObjectRequest.Action) -> Step {
        phase = next
        return .request(ObjectRequest(action, at: address))
    }

    private mutating func listMarkers(from token: String?) -> Step {
        phase = .listing
        return .request(ObjectRequest(.list(token: token), at: "\(address)/\(Self.markerFolder)"))
    }
}
