import ChatWire

/// What error codes mean, and what to do about them.
enum ErrorAdvice {
    /// The advice for errors that usually pass by themselves.
    private static let later = "Retry it later. If it lasts, see `clusterctl problems`."

    static func of(_ code: ErrorCode) -> (means: String, todo: String) {
        switch code {
        case .malformed:
            (
                "The request is not valid HTTP or JSON, or comes at the wrong time.",
                "Correct the client."
            )
        case .unknownOperation:
            (
                "The node knows no such operation or path.",
                "Check the spelling and the node's version."
            )
        case .invalidField:
            ("A field is missing or has a wrong value.", "Correct the one that `field` names.")
        case .unauthenticated:
            (
                "The token is missing, wrong or revoked.",
                "Log in again. On the admin port, use the admin token."
            )
        case .tokenExpired: ("The token is too old.", "Refresh it, or log in again.")
        case .wrongCredentials: ("The name or the password is wrong.", "Ask the user again.")
        case .notAllowed:
            (
                "The user may not do this.",
                "Check the user's role, blocks, and the origin of the page."
            )
        case .notFound:
            ("The object does not exist, or the user is not in the chat.", "Check the id.")
        case .nameTaken: ("Another account has this name.", "Choose another one.")
        case .clientIDConflict:
            ("The client id belongs to a different request.", "Give each new one a new id.")
        case .alreadyMember: ("The user is in the chat already.", "Treat it as done.")
        case .notMember: ("The user is not in the chat.", "Read the members again.")
        case .alreadyFriends: ("The users are friends already.", "Treat it as done.")
        case .limitReached:
            (
                "A count is at its limit. `message` names the limit, its value and whose it is.",
                "Remove something, or raise the setting that `message` names."
            )
        case .outOfOrder:
            ("The message that `follows` names is not in the chat yet.", "Send that one first.")
        case .versionConflict:
            ("The value has changed since the client read it.", "Read it again, then write.")
        case .clientIDEarly:
            ("The time in the client id is in the future.", "Make a new id from `time`.")
        case .clientIDExpired:
            (
                "The client id is too old to detect a duplicate.",
                "Look for the message in the chat. If it is missing, use a new id."
            )
        case .tooLong: ("The text has too many characters.", "Shorten or split it.")
        case .tooLarge: ("The request has too many bytes.", "Send less at once.")
        case .wrongNode: ("The Swift library got an unknown code.", "Retry the request at `url`.")
        case .rateLimited:
            ("The client is over the limit that `message` names.", "Retry it after `after_ms`.")
        case .noQuorum: ("A group has no leader, or the node is fenced.", later)
        case .notReady: ("The node or the group cannot serve this yet.", later)
        case .overloaded: ("Too many requests wait, or a disk is full.", later)
        case .timeout:
            (
                "No result came in time. The request may have been carried out.",
                "Retry it with the same client id."
            )
        case .internal:
            (
                "The node met something unexpected. The request may have been carried out.",
                "Retry it with the same client id, and report it with the node's log."
            )
        }
    }

    /// The codes that only operators get.
    static let ofAdminPort: [(code: String, means: String, todo: String)] = [
        (
            "not_leader", "Another node leads the group, or none.",
            "Ask the one that `leader` names."
        ),
        (
            "change_running", "The group's voters are changing, or a split or `bucket off` runs.",
            "Try again when it is done."
        ),
        ("transfer_running", "The group's leadership is moving.", "Try again."),
        (
            "transfer_failed", "The node did not become leader in time.",
            "Check its log and try again."
        ),
        ("unknown_member", "The node has no replica of the group.", "Add it as a learner."),
        ("not_a_learner", "Only learners can be promoted.", "See `clusterctl groups`."),
        ("not_a_voter", "A learner cannot lead.", "Promote it first."),
        ("is_voter", "The node votes in the group already.", "Demote it to make it a learner."),
        ("lagging", "A learner or voter has not caught up.", "Wait and try again."),
        (
            "unreachable", "The node does not answer or needs a snapshot, or the bucket fails.",
            "Start or repair it, or wait."
        ),
        (
            "quorum_at_risk", "Too few of the new voters answer and can store entries.",
            "Start the silent nodes, or repair their disks, first."
        ),
        ("no_voters", "The group would have no voter.", "Add another one first."),
        (
            "too_few_replicas", "Half of the voters or fewer would remain.",
            "Add one first, or use `--fewer-replicas`."
        ),
        ("too_many_voters", "The group has as many voters as it can.", "Remove one first."),
        (
            "too_many_learners", "The group has as many learners as it can.",
            "Remove or promote one."
        ),
        ("has_quorum", "The group needs no recovery.", "Wait for its election."),
        ("no_replica", "The node has no data to recover the group from.", "Choose another node."),
        ("other_node", "Only the node with the replica can recover the group.", "Ask that node."),
        (
            "coordination_group", "g0 cannot be split, nor recovered while nodes run.",
            "To recover it, use `chatnode --recover-coordination`."
        ),
        ("cluster_exists", "The node belongs to a cluster already.", "Found no other one on it."),
        ("not_registered", "The node is not registered.", "Give g0 its majority back first."),
        (
            "old_format", "The cluster still writes an older format.",
            "Upgrade the cluster, as the manual says under Upgrade."
        ),
        (
            "not_supported",
            "A node or the format in force is too old for this.",
            "See `message`, and `clusterctl upgrade`."
        ),
        ("last_node", "No other active node serves clients.", "Add or undrain a node first."),
        ("node_gone", "The node was removed for good.", "Add a node with a new number."),
        (
            "node_unfit", "The node is not active, or lacks the role.",
            "Undrain it, or choose another one."
        ),
        (
            "too_few_nodes", "Too few nodes would remain for all replicas.",
            "Add a node, or lower `replicas`."
        ),
        ("one_partition", "The group has only one partition.", "Split another group."),
        ("disk_low", "A node has too little space for the change.", "Make room on its disk."),
    ]
}
