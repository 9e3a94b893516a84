public import Base
public import ChatTypes

/// All operations of the admin port. `ClusterNode/Admin` runs them.
///
/// A route needs the admin token, unless `for:` says otherwise. `.pages` and `.pagesWithReports`
/// also admit a read-only token of the operator's web page.
public enum AdminRoutes {
    /// A route that takes no input.
    public typealias Read<Answer> = AdminRoute<NoInput, Answer>

    // MARK: Probes and monitoring

    /// Whether the process still runs its loop.
    public static let health = Read<Bytes>(.get, "/healthz", for: .anybody)
    /// Whether the node serves clients. With `replicas=whole`, also whether its replicas have
    /// caught up at least once since it started.
    public static let readiness = AdminRoute<ReadinessQuery, Readiness>(
        .get, "/readyz", for: .anybody)
    public static let metrics = Read<Bytes>(.get, "/metrics")
    public static let problems = Read<[Problem]>(.get, "/admin/v1/problems", for: .pages)
    public static let overview = Read<Overview>(.get, "/admin/v1/overview", for: .pages)
    /// The cluster's recent measurements, for charts.
    public static let history = AdminRoute<HistorySpan, FigureHistory>(
        .get, "/admin/v1/history", for: .pages)
    public static let events = AdminRoute<EventFilter, EventList>(
        .get, "/admin/v1/events", for: .pages)

    // MARK: Nodes, groups and tables

    public static let status = Read<StatusReport>(.get, "/admin/v1/status")
    public static let nodes = Read<[NodeStatus]>(.get, "/admin/v1/nodes")
    /// Orders an empty node to found a cluster with the other nodes of its configuration file. Any
    /// other node refuses with 409.
    public static let foundCluster = AdminRoute<NoInput, NodeStatus>(.post, "/admin/v1/init")
    /// The replicas on this node.
    public static let groups = AdminRoute<GroupsQuery, [GroupStatus]>(.get, "/admin/v1/groups")
    /// Transfers the leadership or changes the configuration. Only the group's leader can do this.
    public static let changeGroup = AdminRoute<ChangeOf<ReplicaGroupID, GroupChange>, GroupChanged>(
        .post, "/admin/v1/groups/*/change")
    /// One step of rebuilding a group that has lost every replica. The first new replica is created
    /// on this node.
    public static let rebuildGroup = AdminRoute<
        ChangeOf<ReplicaGroupID, RebuildRequest>, RebuildProgress
    >(.post, "/admin/v1/groups/*/rebuild")
    /// Brings the node a piece of the backup that it has asked for during a rebuild.
    public static let rebuildPiece = AdminRoute<RebuildPiece, RebuildProgress>(
        .post, "/admin/v1/rebuild/piece")
    /// Whether a backup is from this cluster.
    public static let backupOrigin = AdminRoute<BackupTimelines, BackupOrigin>(
        .post, "/admin/v1/rebuild/origin")
    public static let shards = Read<[ShardStatus]>(.get, "/admin/v1/shards")
    /// The ring that the node last read.
    public static let ring = AdminRoute<RingQuery, RingStatus>(.get, "/admin/v1/ring")
    public static let ringOwner = AdminRoute<UserQuery, RingOwnerStatus>(
        .get, "/admin/v1/ring/owner")
    /// The assigned and the actual voters and leaders of all groups, as far as the node knows them.
    public static let placement = Read<PlacementStatus>(.get, "/admin/v1/placement")
    /// The cluster format in use, and the formats that each node supports.
    public static let upgrade = Read<UpgradeStatus>(.get, "/admin/v1/upgrade")
    /// Makes a cluster that waits in an old format write `ClusterFormat.oldestServed`. This is no
    /// field of `finishUpgrade`, because a node of 0.9 would ignore the field and finish.
    public static let beginUpgrade = AdminRoute<UpgradeOrder, UpgradeStatus>(
        .post, "/admin/v1/upgrade/begin")
    /// Makes the cluster write the newest format that all nodes support.
    public static let finishUpgrade = AdminRoute<UpgradeOrder, UpgradeStatus>(
        .post, "/admin/v1/upgrade")
    /// The limits that all groups follow.
    public static let settings = Read<SettingsStatus>(.get, "/admin/v1/settings")
    public static let changeSetting = AdminRoute<SettingsStatus.Setting, SettingsStatus>(
        .post, "/admin/v1/settings")
    /// Reads a znode. The read is linearizable.
    public static let znode = AdminRoute<ZnodeRequest, ZnodeStatus>(.get, "/admin/v1/znodes")
    /// The sessions of the coordination service; linearizable.
    public static let sessions = Read<SessionsReport>(.get, "/admin/v1/sessions")

    // MARK: Growth

    /// The nodes and groups in this node's tables. It asks no other node.
    public static let roster = Read<RosterStatus>(.get, "/admin/v1/roster")
    /// The same as `roster`, and what each move and split waits for. For that it asks all nodes.
    public static let progress = Read<RosterStatus>(.get, "/admin/v1/roster/progress")
    /// Returns the id of the node at an address. If the node list has no node there, it adds one.
    public static let addNode = AdminRoute<NodeAddition, NodeAdded>(.post, "/admin/v1/nodes/add")
    /// Drains, undrains or removes a node. Any node accepts this request, as well as `moveReplica`,
    /// `cancelMove` and `splitGroup`.
    public static let changeNode = AdminRoute<ChangeOf<NodeID, NodeChange>, RosterNode>(
        .post, "/admin/v1/nodes/*/change")
    public static let moveReplica = AdminRoute<ChangeOf<ReplicaGroupID, ReplicaMove>, ReplicaMoved>(
        .post, "/admin/v1/groups/*/move")
    /// Takes back a change of the group's voters.
    public static let cancelMove = AdminRoute<ReplicaGroupID, MoveCancelled>(
        .post, "/admin/v1/groups/*/cancel")
    public static let splitGroup = AdminRoute<ReplicaGroupID, GroupSplit>(
        .post, "/admin/v1/groups/*/split")

    // MARK: Storage

    /// Finds a chat, and answers with a list of one chat or none. Any node can answer, because it
    /// asks the chat's replica groups.
    public static let chats = AdminRoute<ChatQuery, [ChatSummary]>(
        .get, "/admin/v1/chats", for: .pages)
    /// A chat as this node's replica has it.
    public static let chat = AdminRoute<ChatID, ChatStatus>(.get, "/admin/v1/chats/*")
    /// Deletes a chat of any kind. It is safe to retry.
    public static let deleteChat = AdminRoute<ChatID, ErasureResult>(
        .post, "/admin/v1/chats/*/delete")
    /// The history on this node's disk.
    public static let storage = Read<StorageStatus>(.get, "/admin/v1/storage")
    /// Begins a scrub of all files of this node now.
    public static let scrub = AdminRoute<NoInput, StorageStatus>(.post, "/admin/v1/storage/scrub")
    /// Orders all message groups to take deleted and expired texts out of their history files now.
    public static let purge = AdminRoute<NoInput, StorageStatus>(.post, "/admin/v1/storage/purge")
    /// After a group's log time has jumped ahead by over a day, its purges keep expired messages,
    /// because the clocks may be wrong. This tells all message groups that the time is right.
    public static let acceptTime = AdminRoute<NoInput, StorageStatus>(
        .post, "/admin/v1/storage/accept-time")
    /// One step of a backup. Steps that read a state or a file answer with its bytes, not with a
    /// `BackupStatus`.
    public static let backup = AdminRoute<BackupRequest, BackupStatus>(.post, "/admin/v1/backup")
    /// Lists what one replica group has deleted or erased. The read is linearizable, and only the
    /// group's leader can answer.
    public static let erasures = AdminRoute<ErasureQuery, ErasurePage>(
        .post, "/admin/v1/erasures/list")
    /// Applies a deletion from such a list again, because a restore has brought the data back.
    public static let applyErasure = AdminRoute<ErasureOrder, ErasureResult>(
        .post, "/admin/v1/erasures/apply")

    // MARK: The bucket for old attachments

    /// How far each message group has got in moving its attachments to the bucket. Each group's
    /// read is linearizable.
    public static let bucket = AdminRoute<BucketProgressQuery, BucketStatus>(
        .get, "/admin/v1/bucket")
    public static let bucketOn = AdminRoute<BucketOrder, BucketStatus>(.post, "/admin/v1/bucket/on")
    public static let bucketOff = AdminRoute<NoInput, BucketStatus>(.post, "/admin/v1/bucket/off")
    /// Makes this node test whether it may delete objects, and read the object `owner`, which names
    /// the cluster that uses the bucket's prefix.
    public static let testBucket = AdminRoute<BucketOrder, BucketAccess>(
        .post, "/admin/v1/bucket/test")
    public static let coldParts = AdminRoute<ColdPartsQuery, ColdPartsPage>(
        .post, "/admin/v1/bucket/parts")
    public static let bucketObjects = AdminRoute<ObjectsQuery, ObjectsPage>(
        .post, "/admin/v1/bucket/objects")
    /// Asks a message group whether it still needs the objects of some attachment parts.
    public static let partStandings = AdminRoute<StandingsQuery, PartStandings>(
        .post, "/admin/v1/bucket/standings")
    /// An attachment part's file on this node's disk; 404 unless it is there and intact.
    public static let localPart = AdminRoute<PartQuery, Bytes>(.get, "/admin/v1/bucket/local")
    public static let verifyObject = AdminRoute<ContentQuery, ContentVerdict>(
        .post, "/admin/v1/bucket/verify")
    public static let repairPart = AdminRoute<PartRepair, RepairOutcome>(
        .post, "/admin/v1/bucket/repair")

    // MARK: Users

    public static let accounts = AdminRoute<AccountsQuery, AccountList>(
        .get, "/admin/v1/accounts", for: .pages)
    public static let userInPath = AdminRoute<UserReference, UserStatus>(.get, "/admin/v1/users/*")
    public static let userInQuery = AdminRoute<UserQuery, UserStatus>(.get, "/admin/v1/users")
    public static let importUser = AdminRoute<UserImport, UserImported>(.post, "/admin/v1/users")
    public static let userDevices = AdminRoute<UserReference, DeviceList>(
        .get, "/admin/v1/users/*/devices")
    public static let userLogIns = AdminRoute<UserReference, LogInStatusList>(
        .get, "/admin/v1/users/*/logins")
    public static let userIdentities = AdminRoute<UserReference, IdentityList>(
        .get, "/admin/v1/users/*/identities")
    public static let changeUser = AdminRoute<ChangeOf<UserReference, AccountChange>, UserStatus>(
        .post, "/admin/v1/users/*/change")
    public static let resetLink = AdminRoute<ChangeOf<UserReference, ResetLinkRequest>, ResetLink>(
        .post, "/admin/v1/users/*/reset-link")
    public static let issueToken = AdminRoute<TokenRequest, IssuedToken>(.post, "/admin/v1/tokens")
    /// Invalidates all tokens that clients have got so far.
    public static let voidTokens = AdminRoute<NoInput, TokensVoided>(.post, "/admin/v1/tokens/void")
    /// Sends a notification to each of the user's devices, and waits for the services' answers.
    public static let testPush = AdminRoute<UserReference, PushTestReport>(
        .post, "/admin/v1/push/test/*")
    /// Sends one mail, and waits for the mail server's answer.
    public static let testMail = AdminRoute<MailTestRequest, MailTestReport>(
        .post, "/admin/v1/mail/test")

    /// Makes a `GET` call of the client API as a user, for an export of that user's data. It
    /// answers 204 if the user would get 404.
    public static let userView = AdminRoute<ViewQuery, Bytes>(.post, "/admin/v1/exports/view")
    /// What the user has added to all chats, also as a former member. Linearizable.
    public static let userEntries = AdminRoute<EntriesQuery, EntriesPage>(
        .post, "/admin/v1/exports/entries")

    /// Looks up a user. A name is sent as a query parameter, so that a name of digits is never
    /// taken for an id.
    public static func user(_ user: UserReference) -> AdminCall<UserStatus> {
        switch user {
        case .id: userInPath(user)
        case .name: userInQuery(UserQuery(user))
        }
    }

    // MARK: Server keys, reports and the audit log

    public static let keys = Read<KeyList>(.get, "/admin/v1/keys", for: .pages)
    public static let createKey = AdminRoute<KeyCreation, KeyStatus>(.post, "/admin/v1/keys")
    public static let revokeKeys = AdminRoute<KeyRevocation, KeyRevocation>(
        .post, "/admin/v1/keys/revoke")
    public static let confirmKey = AdminRoute<KeyConfirmation, KeyStatus>(
        .post, "/admin/v1/keys/confirm")
    public static let reports = AdminRoute<PageQuery, ReportList>(
        .get, "/admin/v1/reports", for: .pagesWithReports)
    /// Marks a user's report of abuse as dealt with. It is safe to retry.
    public static let closeReport = AdminRoute<ReportID, ReportClosed>(
        .post, "/admin/v1/reports/*/close")
    public static let audit = AdminRoute<AuditQuery, AuditList>(.get, "/admin/v1/audit")
}

// These types are the bodies of requests.
extension BackupRequest: AdminInput {}
extension KeyConfirmation: AdminInput {}
extension KeyCreation: AdminInput {}
extension KeyRevocation: AdminInput {}
extension SettingsStatus.Setting: AdminInput {}
extension TokenRequest: AdminInput {}
extension UserImport: AdminInput {}
