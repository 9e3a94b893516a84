public import Base
internal import ChatTypes

extension MessageCommand {
    /// Whether all nodes can read the command while the cluster writes this format.
    public func fits(_ format: ClusterFormat) -> Bool {
        if format < .derivedIDs, case .post(let post) = self, post.hasDerivedID { return false }
        if format >= .fifth { return true }
        if case .moveHook(_, _, let postponed) = self, !postponed.isEmpty { return false }
        if case .expiry(.purgeExpired) = self { return false }
        if case .attachment(.bucket) = self { return false }
        if format >= .fourth { return true }
        if needsFourthFormat { return false }
        if format >= .third { return true }
        if case .change(let change) = self, case .repair = change.action { return false }
        if case .post(let post) = self, post.extras?.needsThirdFormat == true { return false }
        if case .importEntries(let batch) = self, batch.needsThirdFormat { return false }
        if case .attachment(let command) = self, command.needsThirdFormat { return false }
        if case .expiry = self { return false }
        return format >= .rules || isOfFirstFormat
    }

    private var needsFourthFormat: Bool {
        switch self {
        case .post(let post):
            post.extras?.limitsSeenToColumn == true || post.isByKey && !post.isRemoval
                || post.isChanged
                || post.extras?.ciphertext?.needsFourthFormat == true
        case .change(let change):
            switch change.action {
            case .devices, .delete: true
            case .repair(let image): image.isDeleted
            default: change.importTime != nil
            }
        case .expiry(.forgetDeletedChats): true
        case .mark(let marks): marks.contains { $0.threads != .likeRead }
        case .follow: true
        case .moveHook, .importEntries, .attachment, .erase, .purge, .expiry: false
        }
    }

    private var isOfFirstFormat: Bool {
        switch self {
        case .post(let post): post.follows == nil && !post.body.mentionsAll && post.extras == nil
        case .importEntries, .attachment, .erase, .purge, .expiry, .follow: false
        case .change, .mark, .moveHook: true
        }
    }
}
