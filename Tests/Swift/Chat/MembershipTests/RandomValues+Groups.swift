import Base
import ChatTypes
import MembershipWire

extension RandomValues {
    mutating func secret() -> InviteSecret { InviteSecret(high: 7, low: random.below(2)) }

    mutating func invite() -> Invite {
        let terms = InviteTerms(uses: optional { $0.number() }, expires: optional { $0.end() })
        return Invite(secret: secret(), terms: terms)
    }

    /// None, or one that passes during a random history, or never.
    mutating func end() -> WallTime {
        WallTime(milliseconds: [0, 1_700_300_000_000, .max][random.below(3)])
    }

    mutating func groupSettings() -> GroupSettings {
        GroupSettings(
            avatar: optional { $0.text() }, about: optional { $0.text() },
            posting: optional { $0.flag() ? .all : .admins }, slowSeconds: optional { $0.short() })
    }

    mutating func groupCommand() -> GroupCommand {
        let change: GroupCommand.Change =
            switch random.below(8) {
            case 0: .edit(GroupEdit(title: optional { $0.text() }, settings: groupSettings()))
            case 1, 2: .silence(user(), until: end(), role: optional { $0.role() })
            case 3: .ban(user())
            case 4: .createInvite(invite(), key: Bytes(text()))
            case 5: .revokeInvite(secret())
            default: .join(secret())
            }
        return GroupCommand(change, in: chat(), by: user())
    }

    mutating func inviteQuery() -> InviteQuery {
        InviteQuery(chat: chat(), user: user(), secret: optional { $0.secret() }, time: time())
    }
}
