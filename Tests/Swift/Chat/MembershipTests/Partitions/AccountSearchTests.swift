import Base
import MembershipWire
import Testing

@Suite("The operator's search for accounts")
struct AccountSearchTests {
    private func pages(
        of text: String, limit: UInt16, in cluster: inout SplitRegistry
    ) throws -> [[UserID]] {
        var pages: [[UserID]] = []
        var position: UserID? = UserID(.max)
        while let end = position, pages.count < 100 {
            let answer = try cluster.lookUp(
                .app(.matchingAccounts(text, before: end, limit: limit)))
            guard case .app(.matchingAccounts(let found, let next)) = answer else { return [] }
            pages.append(found.map(\.user))
            position = next
        }
        return pages
    }

    @Test(
        "lists each match once, disabled ones too, in any number of groups", arguments: [0, 1, 3])
    func paging(splitsCount: Int) throws {
        var cluster = SplitRegistry()
        for place in 0..<splitsCount { try cluster.split(place) }
        let users = try cluster.register(0..<25)
        try cluster.decide(.account(AccountCommand(users[1], .delete)))
        try cluster.decide(.account(AccountCommand(users[10], .setDisabled(true))))
        let expected = users[10..<20].sorted(by: >)
        for limit: UInt16 in [1, 3, 10] {
            let found = try pages(of: "FIRST1", limit: limit, in: &cluster)
            #expect(Array(found.joined()) == expected)
            #expect(found.allSatisfy { (1...Int(limit)).contains($0.count) })
        }
    }

    @Test("takes several queries for many long names, and loses no match between them")
    func bounded() throws {
        var cluster = SplitRegistry()
        try cluster.split(0)
        let long = String(repeating: "語", count: 40)
        var expected: [UserID] = []
        for number in 0..<700 {
            let name = "\(number % 7 == 0 ? "wanted" : "other")\(number)"
            let reply = try cluster.decide(
                .register(name: name, displayName: long, email: "", hash: "x"))
            if case .registered(let user) = reply, number % 7 == 0 { expected.append(user) }
        }
        let found = try pages(of: "want", limit: 1_000, in: &cluster)
        #expect(found.count > 1 && Array(found.joined()) == expected.sorted(by: >))
    }
}
