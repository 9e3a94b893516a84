import Base
import ChatTypes
import MembershipWire
import Testing

@Suite("Bytes of the look-up for the hits of a search")
struct FormatSearchTests {
    @Test("they are read and written the same")
    func bytes() throws {
        let (anna, ben) = (FormatValues.anna, FormatValues.ben)
        let query = PrivacyQuery.hitContext(senders: [ben], for: anna)
        let answer = MembershipAnswer.hitContext(
            senders: [Profile(user: ben, name: "ben")],
            cleared: [ClearedChat(chat: FormatValues.chat, through: FormatValues.seq)])
        var recording = FormatRecording()
        recording.tags = 253...253
        try recording.add(cases: "privacyQuery", [query])
        try recording.add(cases: "answer", [answer])
        try recording.compare(with: "search-cases.txt", of: .eighth)
    }
}
