import Backup
import Base
import ChatTypes
import Membership
import MembershipWire
import MessageWire
import Messages
import Replication
import Testing

/// Anna has a group chat and an upload, which are in different message groups.
private struct Scene {
    static let now = WallTime(milliseconds: 1_800_000_000_000)
    static let rules = MachineRules(version: MachineRules.newestVersion(in: .third), shardsCount: 2)
    static let (anna, chat) = (UserID(1), ChatID(1))
    static let shares = [
        GroupShare(ReplicaGroupID(100), partitions: 0..<512),
        GroupShare(ReplicaGroupID(101), partitions: 512..<1024),
    ]

    var accounts = MembershipMachine(group: ReplicaGroupID(1))
    var chats = Scene.machine(of: Scene.chat)
    var files: MessageMachine
    let file: AttachmentID
    private var index = LogIndex.zero

    init() throws {
        let other = chats.group
        let file = try #require(
            (1...99).map { AttachmentID($0) }.first { Self.machine(of: $0.route).group != other })
        (self.file, files) = (file, Self.machine(of: file.route))
        decide(.register(name: "anna", displayName: "", email: "", hash: "$y$hash"))
        decide(.createGroup(CreateGroup(actor: Self.anna, title: "Rooks", members: [])))
    }

    private static func machine(of chat: ChatID) -> MessageMachine {
        let share = shares[0].partitions.contains(.of(chat: chat)) ? shares[0] : shares[1]
        var machine = MessageMachine(group: share.group)
        machine.follow(rules)
        return machine
    }

    private mutating func next() -> AppliedPosition {
        index = index.next
        return AppliedPosition(index: index, time: Self.now, rules: Self.rules)
    }

    private mutating func decide(_ command: MembershipCommand) {
        var effects: [MembershipEffect] = []
        let position = next()
        _ = accounts.apply(command.encoded(), at: position, into: &effects)
        for case .outbox(let change) in effects { post(.change(change)) }
    }

    private mutating func post(_ command: MessageCommand) {
        var effects: [AppliedChange] = []
        let position = next()
        _ = chats.apply(command.encoded(), at: position, into: &effects)
    }

    mutating func order(_ command: AttachmentCommand) {
        var effects: [AppliedChange] = []
        let position = next()
        _ = files.apply(MessageCommand.attachment(command).encoded(), at: position, into: &effects)
    }

    mutating func upload() {
        let upload = Upload(owner: Self.anna, name: Bytes("a"), type: Bytes("a/b"), bytesCount: 4)
        order(.create(file, upload, quotaBytes: 1 << 30))
        order(.append(file, by: Self.anna, offset: 0, Bytes("file"), chunkEnd: 4))
    }

    /// Takes a hold, and then uses the file.
    mutating func use(in place: AttachmentPlace) {
        order(.hold(AttachmentHold(AttachmentClaim(file, for: place), ticket: HoldTicket(1))))
        switch place {
        case .upload: Issue.record("an upload is no use")
        case .messages(let chat):
            let id = ClientMessageID(time: Self.now, random: (1, 1))
            let body = MessageBody(text: Bytes("look"), attachments: [file.text])
            post(.post(Post(chat: chat, sender: Self.anna, clientID: id, body: body)))
        case .groupPicture(let chat):
            let edit = GroupEdit(settings: GroupSettings(avatar: file.text))
            decide(.group(GroupCommand(.edit(edit), in: chat, by: Self.anna)))
        case .userPicture(let user):
            decide(.app(.editProfile(user, ProfileChange(), avatar: Bytes(file.text))))
        }
    }

    /// - Parameter earlier: what to take for the state of the file's group.
    func cut(withFiles earlier: MessageMachine? = nil) throws -> AttachmentCut {
        var check = CutCheck(of: try #require(BackupGroups(Self.shares)))
        let first = CapturedState(of: accounts, at: index, time: Self.now, rules: Self.rules)
        _ = try check.add(accounts.group, at: index, state: first.encode())
        for machine in [chats, earlier ?? files] {
            let state = CapturedState(of: machine, at: index, time: Self.now, rules: Self.rules)
            _ = try check.add(machine.group, at: index, state: state.encode())
        }
        return check.attachments
    }
}

struct AttachmentCutTests {
    private static let places: [AttachmentPlace] = [
        .messages(of: Scene.chat), .groupPicture(Scene.chat), .userPicture(Scene.anna),
    ]

    @Test("a use is found if its upload or its hold came after the capture", arguments: places)
    func late(place: AttachmentPlace) throws {
        var scene = try Scene()
        let beforeUpload = scene.files
        scene.upload()
        let (beforeHold, unused) = (scene.files, try scene.cut())
        scene.use(in: place)
        #expect(try scene.cut().isComplete())
        #expect(try !scene.cut(withFiles: beforeHold).isComplete())
        #expect(try !scene.cut(withFiles: beforeUpload).isComplete(after: unused))
    }

    @Test("a second cut shows that an upload was deleted", arguments: places)
    func deleted(place: AttachmentPlace) throws {
        var scene = try Scene()
        scene.upload()
        scene.use(in: place)
        let beforeDeletion = try scene.cut()
        scene.order(.delete(scene.file, by: Scene.anna))
        let cut = try scene.cut()
        #expect(!cut.isComplete())
        #expect(cut.isComplete(after: cut) && cut.isComplete(after: beforeDeletion))
    }
}
