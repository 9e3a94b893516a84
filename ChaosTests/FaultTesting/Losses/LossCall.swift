public import Base

/// The operations that `chaos` records around backups, losses and erasures. The raw value is the
/// `op` of the history file.
///
/// A call that was refused has the HTTP status or the command's last lines as its output. A call
/// that got no answer in time is completed as `info`.
public enum LossCall: String, Sendable {
    /// Runs `clusterctl backup`. The input has the voters of each group.
    case backup
    /// A `clusterctl` command that must succeed. The key names it.
    case command = "loss-command"
    /// From the loss until the cluster is back. The key is the nemesis. All that was acknowledged
    /// before the time in the input must survive.
    case loss
    /// The key is the account's name.
    case register = "loss-register"
    /// The key is the account's name. The output has `user` and `device`.
    case logIn = "loss-login"
    /// The output is the new chat.
    case create = "loss-create"
    /// The key is the chat, the input the hash of the text, and the output the `seq`.
    case send = "loss-send"
    /// One page of the chat in the key. The output has `head` and `rows`, see `EntryRow`.
    case read = "loss-read"
    /// The key is the attachment. Input and output are the hashes of the upload and the download.
    case download = "loss-download"
    /// Tries an old token of the account in the key. The input says whether tokens were voided. The
    /// output is the name of the account that the token opens.
    case token = "loss-token"
    /// Lists chats with an old cursor. The output says whether the answer has `reset`.
    case sync = "loss-sync"
    /// From the erasure of the account in the key until all groups have the order to purge. The
    /// input has the marks (unique words) of the texts that are `erased` and `kept`. Its field
    /// `sealed` says whether any of them was flushed into a history file.
    case erase
    /// Looks for the marks of the account in the key. The input is a `SearchStage`. The output has
    /// the places of each mark: `answers`, or a node and a file such as `n1/wal-…`.
    case search = "erase-search"

    /// When marks are searched.
    public enum SearchStage: String, Sendable {
        /// Before the erasure.
        case written
        /// Right after the erasure. Only answers are searched.
        case erased
        /// After a restore of a backup that is older than the erasure.
        case restored
        /// When the nodes have had their time to purge.
        case purged
    }

    /// The key of the command that checks the folder after each backup.
    public static let backupCheck = "restore --check"
    /// The place that a search records for a mark that it found in an answer to a client.
    public static let answers = "answers"

    /// How the history names a text or a file.
    public static func hash(of bytes: Bytes) -> JSONValue {
        .text(HexDigits.encode(XXH64.hash(bytes)))
    }
}

extension History {
    func calls(_ kind: LossCall) -> [Call] { calls.filter { $0.op == kind.rawValue } }
}

extension Violation {
    /// A violation that one call shows.
    init(_ checker: String, _ detail: String, in call: Call) {
        self.init(checker, detail)
        times = call.invoked...(call.completed ?? call.invoked)
    }
}
