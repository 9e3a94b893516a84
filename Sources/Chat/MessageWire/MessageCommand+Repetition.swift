internal import ChatTypes

extension MessageCommand {
    /// Whether the router may send the command again when its outcome is unknown.
    ///
    /// Idempotence is not enough, because a retry can arrive after a later command. Suppose that a
    /// user follows a thread and then unfollows it. A late retry of the first command would follow
    /// the thread again. So a command may be retried only if the retry cannot undo a later one.
    /// That must also hold if the first attempt found nothing to change.
    public var isRepeatable: Bool {
        switch self {
        case .post(let post): post.isRepeatable
        case .attachment(let command): command.isRepeatable
        case .expiry(let command): command.isRepeatable
        // A retry is recognised by the change's version, or by the entries' ids in the system from
        // which they are imported.
        case .change, .importEntries: true
        // No command undoes these.
        case .mark, .moveHook, .erase, .purge: true
        case .follow: false
        }
    }
}

extension Post {
    fileprivate var isRepeatable: Bool {
        switch extras?.amendment?.action {
        // The client id identifies a retry.
        case nil, .edit?, .delete?: true
        // A reaction or pin that changes nothing stores no client id, so its retry would not be
        // recognised.
        case .react?, .pin?: false
        }
    }
}

extension AttachmentCommand {
    fileprivate var isRepeatable: Bool {
        switch self {
        // An attachment's id is random and is not used again. At worst, a late `create` after a
        // `delete` brings the upload back without its bytes.
        case .create, .append, .delete: true
        // Claims and holds are references that keep an attachment alive. A claim lasts, and a hold
        // is for one call of the API. At worst, a late retry keeps an attachment until the leader
        // next checks for unused claims. It never removes a later claim, or the hold of another
        // call.
        case .claim, .release, .hold, .withdraw: true
        // Commands about the S3 bucket undo each other: `turnOn` and `turnOff`, and also `copied`,
        // which records parts as uploaded, and `recopy`, which has them uploaded again.
        case .bucket: false
        }
    }
}

extension ExpiryCommand {
    fileprivate var isRepeatable: Bool {
        switch self {
        case .tick, .purge, .purgeExpired, .date, .releaseFiles, .forgetDeletedChats,
            .confirmFreed:
            true
        // With `acceptTime`, an operator confirms one jump of the clocks, and a late retry would
        // confirm a later jump too. `forgetFiles` takes attachments off the list of those to
        // release, and a late retry would take them off after a later purge has listed them again.
        case .acceptTime, .forgetFiles: false
        }
    }
}
