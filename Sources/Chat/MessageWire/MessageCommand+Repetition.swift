internal import ChatTypes

extension MessageCommand {
    /// Whether the router may send the command again when its outcome is unknown.
    ///
    /// Idempotence is not enough. The sequence command, opposite, repeat must end like the first
    /// two alone, also if the command found nothing to change.
    public var isRepeatable: Bool {
        switch self {
        case .post(let post): post.isRepeatable
        case .attachment(let command): command.isRepeatable
        case .expiry(let command): command.isRepeatable
        // Versions and source ids identify a repeat.
        case .change, .importEntries: true
        // Nothing undoes these.
        case .mark, .moveHook, .erase, .purge: true
        case .follow: false
        }
    }
}

extension Post {
    fileprivate var isRepeatable: Bool {
        switch extras?.amendment?.action {
        // The client id identifies a repeat.
        case nil, .edit?, .delete?: true
        // One that changes nothing stores no client id.
        case .react?, .pin?: false
        }
    }
}

extension AttachmentCommand {
    fileprivate var isRepeatable: Bool {
        switch self {
        // Ids are random, so a repeat brings back at most an empty upload.
        case .create, .append, .delete: true
        // A repeat only keeps a file until the next sweep, and ends no later claim or other hold.
        case .claim, .release, .hold, .withdraw: true
        // `turnOn` and `turnOff` undo each other, and so do the steps `copied` and `recopy`.
        case .bucket: false
        }
    }
}

extension ExpiryCommand {
    fileprivate var isRepeatable: Bool {
        switch self {
        case .tick, .purge, .purgeExpired, .date, .releaseFiles, .forgetDeletedChats: true
        // A repeat would accept a later jump, or forget files that a later purge has listed again.
        case .acceptTime, .forgetFiles: false
        }
    }
}
