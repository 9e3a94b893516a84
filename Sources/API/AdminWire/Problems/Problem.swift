public import Base

/// Something that an operator should know. Its sentences are plain text, never markup.
public struct Problem: AdminShape {
    /// A `ProblemCode`, or one that a later version adds.
    public var code: String
    /// The raw value of a `ProblemCode.Severity`.
    public var severity: String
    /// When the problem began; nil if no node knows that.
    public var since: WallTime?
    /// Whether the problem is too new to count. Each code says how long its problem must last
    /// first, such as 5 s. Only `clusterctl status` shows pending problems.
    public var isPending: Bool
    /// The node that the problem is about, if it is about one node.
    public var node: NodeID?
    /// What is wrong, such as `n3 does not answer`.
    public var what: String
    /// What the problem means for users and for the cluster.
    public var means: String
    /// What the operator should do.
    public var todo: String
    /// A shell command to try first.
    public var command: String?

    /// Whether a certificate has expired, and is not just about to.
    public var isEndedCertificate: Bool {
        code == ProblemCode.certificateEnds.rawValue
            && severity == ProblemCode.Severity.critical.rawValue
    }

    /// The node's disk or link is so slow that an election which needs it may fail.
    public var isTooSlowToElect: Bool {
        [.diskSlow, .linkSlow].contains(ProblemCode(rawValue: code))
            && severity == ProblemCode.Severity.critical.rawValue
    }

    /// Whether a disk is so full that the node refuses uploads, or will reject all writes as soon
    /// as the log needs another file.
    var isNearlyFullDisk: Bool {
        code == ProblemCode.diskFullSoon.rawValue
            && severity == ProblemCode.Severity.critical.rawValue
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("code", code)
        json.member("severity", severity)
        json.key("since")
        if let since { json.value(since.milliseconds) } else { json.null() }
        if isPending { json.member("pending", true) }
        json.member("node", numbered: node)
        json.member("what", what)
        json.member("means", means)
        json.member("todo", todo)
        json.member("command", ifAny: command)
    }
}

extension Problem {
    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "problem")
        code = try fields.text("code")
        severity = try fields.text("severity")
        since = fields.value("since") == nil ? nil : try fields.time("since")
        isPending = try fields.flagIfAny("pending")
        node = try fields.numberedIfAny("node")
        what = try fields.text("what")
        means = try fields.text("means")
        todo = try fields.text("todo")
        command = try fields.textIfAny("command")
    }
}
