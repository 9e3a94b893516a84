public import Base

/// What a node knows from watching itself over time.
public struct NodeHealth: AdminShape {
    public var version = Release.version
    /// The Git commit that the node's program was built from. Nil if the node does not know it.
    public var commit: String?
    /// What the node sees going wrong at present.
    public var symptoms: [Symptom] = []
    /// The rates and levels of the last 10 seconds, such as messages per second.
    public var figures = Figures()
    /// The error codes that clients got in the last 10 seconds.
    public var refusals: [String] = []
    /// The replicas with the hashes of their states, as they were when an operator last ran
    /// `clusterctl groups --digests`.
    public var digested: [GroupStatus] = []
    /// Groups whose replica on this node lacks history files or attachment parts, which it is
    /// fetching or cannot get.
    public var groupsLackingHistory: [ReplicaGroupID] = []
    /// Fingerprints of the node's secrets, which show whether all nodes have the same.
    public var secrets: [SecretPrints] = []
    /// The replica groups that should be serving, as the node's tables say. Empty if the tables
    /// have no node list.
    public var planned: [PlannedGroup] = []
    /// The hooks in the node's configuration file: the operator's URLs that get events.
    public var hooks: [HookStatus] = []
    /// The disk space of the node's log, snapshots, history files and attachments.
    public var filesBytes: UInt64?
    /// The state of the S3 bucket for each message group that uses it and has a replica here. A
    /// group that another node leads is left to that node's report.
    public var bucket: [BucketStatus.Group] = []

    public init() {}

    public func writeMembers(into json: inout JSONWriter) {
        json.member("version", version)
        json.member("commit", ifAny: commit)
        json.member("symptoms", symptoms)
        json.member("figures", shape: figures)
        json.member("refusals", texts: refusals)
        json.member("digested", digested)
        if !groupsLackingHistory.isEmpty {
            json.member("lacks_history", ids: groupsLackingHistory)
        }
        if !secrets.isEmpty { json.member("secrets", secrets) }
        if !planned.isEmpty { json.member("planned", planned) }
        if !hooks.isEmpty { json.member("hooks", hooks) }
        json.member("files_bytes", ifAny: filesBytes)
        if !bucket.isEmpty { json.member("bucket", bucket) }
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "health")
        version = try fields.text("version")
        commit = try fields.textIfAny("commit")
        symptoms = try fields.list("symptoms")
        figures = try fields.shape("figures")
        refusals = try fields.textsIfAny("refusals")
        digested = try fields.listIfAny("digested")
        groupsLackingHistory = try fields.idsIfAny("lacks_history")
        secrets = try fields.listIfAny("secrets")
        planned = try fields.listIfAny("planned")
        hooks = try fields.listIfAny("hooks")
        bucket = try fields.listIfAny("bucket")
        if fields.value("files_bytes") != nil {
            filesBytes = try fields.number("files_bytes", UInt64.self)
        }
    }
}
