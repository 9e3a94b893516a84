import Base
import ChatWire
import ClusterRequests
import Gateway
import HTTPWire
import MembershipWire
import Settings
import Testing

@Suite("Pages of the directory")
struct DirectoryPageTests {
    private let anna = Rig.user(0)

    /// Searches among the users 1 to `count`, who all match. User 7 has exactly the name.
    private func search(
        _ parameters: String = "", among count: Int, contacts: [UInt64] = []
    ) throws -> HTTPResponse {
        func profile(_ user: UserID) -> Profile {
            Profile(user: user, name: user.rawValue == 7 ? "Ben" : "ben\(user.rawValue)")
        }
        func accounts(from position: UInt64) -> MembershipAnswer {
            let all = [UserID(7)] + (1...UInt64(count)).filter { $0 != 7 }.map { UserID($0) }
            let next = position + 20
            return .directory(
                all.dropFirst(Int(position)).prefix(20).map(profile),
                next: next < count ? next : nil)
        }
        var rig = Rig { $0.hasDirectory = true }
        let client = rig.connect()
        try rig.request(.get, "/v1/users?q=ben" + parameters, token: Rig.token(anna), on: client)
        while case .lookUp(.privacy(let query))? = rig.asked.first?.question {
            switch query {
            case .contacts: rig.answer(.found(.users(contacts.map { UserID($0) })))
            case .directoryMatches(_, let users, _): rig.answer(.found(.users(users)))
            case .directoryByWords(_, let position, _):
                rig.answer(.found(accounts(from: position)))
            case .profiles(.profiles(let users), _):
                rig.answer(.found(.profiles(users.map(profile))))
            default:
                Issue.record("unexpected query: \(query)")
                rig.answer(.found(.refused(.notFound)))
            }
        }
        return try #require(try rig.response(on: client))
    }

    private func pages(among count: Int, contacts: [UInt64]) throws -> [[UInt64]] {
        var (pages, cursor) = ([[UInt64]](), String?(""))
        while let present = cursor, pages.count < 20 {
            let response = try search("&cursor=\(present)", among: count, contacts: contacts)
            let page = try DirectoryAnswer(decoding: response.body)
            pages.append(page.users.map(\.user.rawValue))
            cursor = page.cursor
        }
        return pages
    }

    @Test("the exact name comes first, then contacts, then the others without them")
    func order() throws {
        let pages = try pages(among: 60, contacts: [59, 7, 3])
        let first: [UInt64] = [7, 59, 3]
        #expect(pages.map(\.count) == [20, 20, 20])
        #expect(Array(pages.joined()) == first + (1...60).filter { !first.contains($0) })
    }

    @Test("a search ends after 200 users", arguments: [[], Array(51...300)] as [[UInt64]])
    func end(contacts: [UInt64]) throws {
        let users = Array(try pages(among: 300, contacts: contacts).joined())
        #expect(users.count == 200 && Set(users).count == 200 && users.first == 7)
    }

    @Test(
        "a cursor that no page gives is refused",
        arguments: ["200", "199", "-20", "x", "18446744073709551600"])
    func otherCursor(cursor: String) throws {
        let response = try search("&cursor=\(cursor)", among: 300)
        #expect(response.body.text?.contains("must be that of the previous page") == true)
    }
}
