public import Base
import ChatTypes

/// The JSON of a message in an end-to-end encrypted chat: the members `sealed`, which is the
/// ciphertext, `epoch`, `welcomes`, `group_info`, `in_epoch` and `proposal`.
///
/// Commits, proposals, epochs, welcomes and GroupInfos are those of MLS (RFC 9420) here. A message
/// with `epoch` is an MLS commit.
extension Ciphertext {
    /// The `type` of entries with a ciphertext. Clients without MLS show that they cannot read it.
    public static let entryType: Bytes = Bytes("sealed")

    /// Nil if the message has no member `sealed`.
    init?(_ fields: Fields) throws(ErrorReport) {
        let epoch = try fields.optionalNumber("epoch")
        guard epoch != nil || fields.optional("welcomes") == nil else {
            throw .invalidField("welcomes", "needs epoch: only a commit has welcomes")
        }
        let maximum = epoch == nil ? Self.bytesMaximum : Self.commitBytesMaximum
        guard let bytes = try fields.optionalBase64("sealed", bytesMaximum: maximum) else {
            guard epoch == nil else { throw .invalidField("epoch", "needs sealed") }
            return nil
        }
        let rule = "cannot be given with sealed; encrypt it with the message"
        if try fields.optionalBytes("text")?.isEmpty == false { throw .invalidField("text", rule) }
        if fields.optional("data") != nil { throw .invalidField("data", rule) }
        if fields.optional("type") != nil { throw .invalidField("type", rule) }
        self.init(bytes, epoch: epoch, welcomes: try Self.welcomes(in: fields))
        inEpoch = try fields.optionalNumber("in_epoch")
        isProposal = try fields.optionalFlag("proposal") ?? false
        groupInfo = try fields.optionalBase64("group_info", bytesMaximum: Self.bytesMaximum)
        try checkCombination()
    }

    /// Refuses members that do not belong together, and a commit that is too large in all.
    private func checkCombination() throws(ErrorReport) {
        guard epoch != nil else {
            if groupInfo != nil {
                throw .invalidField("group_info", "needs epoch: only a commit has it")
            }
            if isProposal, inEpoch == nil { throw .invalidField("proposal", "needs in_epoch") }
            return
        }
        let rule = "cannot be given with epoch, which marks an MLS commit"
        if isProposal { throw .invalidField("proposal", rule) }
        if inEpoch != nil { throw .invalidField("in_epoch", rule) }
        let count = welcomes.reduce(bytes.count + (groupInfo?.count ?? 0)) { $0 + $1.bytes.count }
        guard count > Self.commitBytesMaximum else { return }
        var report = ErrorReport.tooLarge(
            "sealed", bytesCount: count, maximum: Self.commitBytesMaximum)
        report.message += " for a commit with its welcomes and group_info"
        throw report
    }

    private static func welcomes(in fields: Fields) throws(ErrorReport) -> [CommitWelcome] {
        guard fields.optional("welcomes") != nil else { return [] }
        let all = try fields.list("welcomes") { welcome throws(ErrorReport) in
            do throws(ErrorReport) {
                return try CommitWelcome(welcome)
            } catch var report {
                (report.field, report.message) = ("welcomes", "welcomes: \(report.message)")
                throw report
            }
        }
        let recipients = all.flatMap(\.recipients)
        let (inAll, ofUser) = (CommitWelcome.recipientsMaximum, CommitWelcome.userDevicesMaximum)
        guard recipients.count <= inAll,
            Dictionary(grouping: recipients, by: \.user).values.allSatisfy({ $0.count <= ofUser })
        else {
            throw .invalidField(
                "welcomes", "must name \(inAll) devices at most, \(ofUser) of a user")
        }
        let bytesCount = all.reduce(0) { $0 + $1.bytes.count }
        guard bytesCount <= CommitWelcome.totalBytesMaximum else {
            throw .tooLarge(
                "welcomes", bytesCount: bytesCount, maximum: CommitWelcome.totalBytesMaximum)
        }
        return all
    }

    func writeMembers(into json: inout JSONWriter) {
        json.member("sealed", Base64.encode(bytes))
        json.member("epoch", ifAny: epoch)
        json.member("in_epoch", ifAny: inEpoch)
        json.member("proposal", ifTrue: isProposal)
        if let groupInfo { json.member("group_info", Base64.encode(groupInfo)) }
        guard !welcomes.isEmpty else { return }
        json.objects("welcomes", welcomes) { json, welcome in
            json.member("sealed", Base64.encode(welcome.bytes))
            json.objects("to", welcome.recipients) { json, recipient in
                json.member("user", recipient.user)
                json.member("device", recipient.device)
            }
        }
    }
}

extension CommitWelcome {
    fileprivate init(_ fields: Fields) throws(ErrorReport) {
        let recipients = try fields.list("to") { one throws(ErrorReport) in
            Recipient(user: try one.identifier("user"), device: try one.identifier("device"))
        }
        guard !recipients.isEmpty else { throw .invalidField("to", "must name a device") }
        self.init(
            try fields.base64("sealed", bytesMaximum: Ciphertext.bytesMaximum), to: recipients)
    }
}

/// The answer to `GET /v1/chats/{id}/welcomes`.
public struct WelcomesAnswer: Hashable, Sendable {
    /// The newest first.
    public var welcomes: [ReceivedWelcome]

    public init(welcomes: [ReceivedWelcome]) { self.welcomes = welcomes }
}

extension WelcomesAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.objects("welcomes", welcomes) { $1.writeMembers(into: &$0) }
    }

    init(from fields: Fields) throws(ErrorReport) {
        welcomes = try fields.list("welcomes") { one throws(ErrorReport) in
            try ReceivedWelcome(one)
        }
    }
}

/// The answer to `GET /v1/chats/{id}/group-infos`.
public struct GroupInfosAnswer: Hashable, Sendable {
    /// The newest first. This answer has the same fields for a GroupInfo as `WelcomesAnswer` has
    /// for a welcome, so it uses the same type.
    public var groupInfos: [ReceivedWelcome]

    public init(groupInfos: [ReceivedWelcome]) { self.groupInfos = groupInfos }
}

extension GroupInfosAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.objects("group_infos", groupInfos) { $1.writeMembers(into: &$0) }
    }

    init(from fields: Fields) throws(ErrorReport) {
        groupInfos = try fields.list("group_infos") { one throws(ErrorReport) in
            try ReceivedWelcome(one)
        }
    }
}

extension ReceivedWelcome {
    fileprivate func writeMembers(into json: inout JSONWriter) {
        json.member("seq", seq)
        json.member("epoch", epoch)
        json.member("sealed", Base64.encode(bytes))
        json.members("attachments", attachments)
    }

    fileprivate init(_ fields: Fields) throws(ErrorReport) {
        self.init(
            seq: try fields.sequence("seq"), epoch: try fields.number("epoch"),
            bytes: try fields.base64("sealed"), attachments: try fields.texts("attachments"))
    }
}
