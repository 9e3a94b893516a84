internal import Base
internal import ChatTypes
internal import MessageWire

// After a recovery or a restore, a membership group compares its chats with those here. It asks
// with a `ChatSurvey`, and gets a `ChatDigest` for each chat: a hash of its members and settings.

extension MessageMachine {
    func answer(survey: ChatSurvey) -> SurveyedChats {
        switch survey {
        case .all(let last): return SurveyedChats(timeline: timeline, chats: digests(after: last))
        case .missing(let wanted):
            // Each existing chat has had at least one change of its members.
            let missing = wanted.prefix(ChatSurvey.chatsMaximum).filter {
                isHere($0) && membersVersion(of: $0) == 0 && !hasFreed($0)
            }
            return SurveyedChats(timeline: timeline, chats: missing.map(ChatDigest.init(missing:)))
        }
    }

    /// The next page of all chats, by partition and id.
    private func digests(after last: ChatID?) -> [ChatDigest] {
        var (found, membersCount) = ([ChatDigest](), 0)
        let first = last.map(ChatTable.partition(of:)) ?? 0
        for partition in first..<Int(Limits.partitionsCount) {
            let floor = partition == first ? last : nil
            let ids: [ChatID] = chats.ids(in: partition) + chats.erasures.freed.all[partition]
            for chat in ids.sorted() where floor.map({ $0 < chat }) ?? true {
                let kept: ChatDigest? = chats.withChat(chat) { state, _ in
                    ChatDigest(chat: chat, version: state.membersVersion, image: state.image)
                }
                let digest: ChatDigest = kept ?? ChatDigest(freed: chat)
                found.append(digest)
                membersCount += Int(digest.membersCount)
                guard found.count < ChatSurvey.chatsMaximum,
                    membersCount < ChatSurvey.membersMaximum
                else { return found }
            }
        }
        return found
    }
}
