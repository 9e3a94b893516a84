import Base
import ChatTypes
import MembershipWire

extension RandomValues {
    mutating func privacyCommand() -> MembershipCommand {
        switch random.below(9) {
        case 0: return .privacy(.createDirect(actor: user(), other: user()))
        case 1:
            let members = list { $0.user() }
            return .privacy(.createGroup(CreateGroup(actor: user(), title: "", members: members)))
        case 2:
            return .privacy(
                .setMember(actor: user(), chat: chat(), user: user(), role: nil, mayAdd: flag()))
        case 3: return .privacy(.accept(chat(), by: user()))
        case 4: return .privacy(.decline(chat(), by: user()))
        case 5: return .privacy(.declineAll(of: user(), by: user()))
        case 6:
            let change = PrivacyChange(
                reach: flag() ? .friends : .everybody, presence: flag() ? .nobody : nil)
            return .privacy(.choose(change, by: user()))
        case 7:
            return .answered([AnsweredChat(chat: chat(), user: user(), membersVersion: number())])
        default: return .awaitChanges(by: user(), after: chat(), through: chat())
        }
    }
}
