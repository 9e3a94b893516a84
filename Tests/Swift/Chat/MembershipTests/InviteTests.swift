import Base
import MembershipWire
import Testing

extension Registry {
    fileprivate mutating func invite(
        _ number: UInt64, uses: UInt64? = nil, lasting milliseconds: Int64? = nil,
        key: Bytes = Bytes(), by actor: UInt64 = 2
    ) throws -> MembershipReply {
        let expires = milliseconds.map { WallTime(milliseconds: now + $0) }
        let invite = Invite(
            secret: secret(number), terms: InviteTerms(uses: uses, expires: expires))
        return try group(.createInvite(invite, key: key), by: actor)
    }

    fileprivate mutating func join(_ user: UInt64, with number: UInt64) throws -> MembershipReply {
        try group(.join(secret(number)), by: user)
    }

    fileprivate func show(_ number: UInt64?, to user: UInt64) throws -> MembershipAnswer {
        let query = InviteQuery(
            chat: ChatID(1), user: UserID(user), secret: number.map(secret),
            time: WallTime(milliseconds: now))
        return try ask(.invites(query))
    }
}

private func secret(_ number: UInt64) -> InviteSecret { InviteSecret(high: 1, low: number) }

/// Each test begins with owner 1, admin 2, members 3 and 4, and outsiders 5 and 6, at version 2.
@Suite("Invites")
struct InviteTests {
    @Test("are created, listed and revoked by admins")
    func rights() throws {
        var registry = try MemberTests.group()
        #expect(try registry.invite(1, by: 3) == .refused(.notAllowed))
        #expect(try registry.invite(1, by: 5) == .refused(.notFound))
        #expect(try registry.invite(1) == .invited(secret(1)))
        #expect(try registry.show(nil, to: 3) == .refused(.notAllowed))
        #expect(try registry.show(nil, to: 5) == .refused(.notFound))
        #expect(
            try registry.show(1, to: 5)
                == .preview(GroupPreview(title: "Rooks", avatar: "", membersCount: 4)))
        #expect(try registry.show(2, to: 5) == .refused(.notFound))
        #expect(try registry.join(5, with: 2) == .refused(.notFound))
        #expect(try registry.group(.revokeInvite(secret(1)), by: 3) == .refused(.notAllowed))
        #expect(try registry.group(.revokeInvite(secret(1)), by: 1) == .recorded)
        #expect(try registry.join(5, with: 1) == .refused(.notFound))
        #expect(try registry.show(nil, to: 1) == .invites([]))
    }

    @Test("count each user who joins once")
    func uses() throws {
        var registry = try MemberTests.group()
        _ = try registry.invite(1, uses: 2)
        #expect(try registry.join(3, with: 1) == settled(1, 1, at: 10))
        #expect(try registry.join(5, with: 1) == pending(1, 3, isNew: true))
        #expect(try registry.join(5, with: 1) == pending(1, 3))
        registry = try registry.restored()
        #expect(
            try registry.show(nil, to: 1)
                == .invites([Invite(secret: secret(1), terms: InviteTerms(uses: 1))]))
        #expect(try registry.join(6, with: 1) == pending(1, 4, isNew: true))
        #expect(try registry.join(6, with: 1) == pending(1, 4))
        _ = try registry.remove(6, by: 6)
        #expect(try registry.join(6, with: 1) == .refused(.notFound))
        #expect(try registry.show(nil, to: 1) == .invites([]))
        #expect(try registry.roster() == "1o 2a 3m 4m 5m")
    }

    @Test("keep their uses if the group is full")
    func fullGroup() throws {
        var registry = try Registry(users: 3, membersMaximum: 2)
        _ = try registry.group(by: 1, [2])
        _ = try registry.invite(1, uses: 1, by: 1)
        #expect(try registry.join(3, with: 1) == .refused(.limitReached))
        _ = try registry.remove(2, by: 2)
        #expect(try registry.join(3, with: 1) == pending(1, 3, isNew: true))
    }

    @Test("expire, also while no command moves log time")
    func expiry() throws {
        var registry = try MemberTests.group()
        #expect(try registry.invite(1, lasting: 0) == .refused(.invalidField("expires")))
        _ = try registry.invite(1, lasting: 1_000)
        registry.now += 999
        #expect(try registry.join(5, with: 1) == pending(1, 3, isNew: true))
        registry.now += 1
        #expect(try registry.show(1, to: 6) == .refused(.notFound))
        #expect(try registry.join(6, with: 1) == .refused(.notFound))
    }

    @Test("are limited in number, and expired ones make room")
    func limit() throws {
        var registry = try MemberTests.group()
        for number: UInt64 in 1...100 {
            #expect(try registry.invite(number, lasting: Int64(number)) == .invited(secret(number)))
        }
        #expect(try registry.invite(101) == .refused(.limitReached))
        registry.now += 1
        #expect(try registry.invite(101) == .invited(secret(101)))
    }

    @Test("are created once for a key, for 24 hours")
    func keys() throws {
        var registry = try MemberTests.group()
        _ = try registry.invite(1, uses: 1, key: "k")
        _ = try registry.join(5, with: 1)
        registry = try registry.restored()
        #expect(try registry.invite(2, uses: 1, key: "k") == .invited(secret(1)))
        #expect(try registry.invite(2, uses: 2, key: "k") == .refused(.keyConflict))
        #expect(try registry.show(nil, to: 1) == .invites([]))
        #expect(try registry.invite(3, uses: 1, key: "k", by: 1) == .invited(secret(3)))
        registry.now += 24 * 3_600_000 + 1
        #expect(try registry.invite(4, uses: 1, key: "k") == .invited(secret(4)))
    }

    @Test("do not let banned users in until an admin adds them", arguments: [false, true])
    func bans(hasLeft: Bool) throws {
        var registry = try MemberTests.group()
        _ = try registry.invite(1)
        if hasLeft { _ = try registry.remove(3, by: 3) }
        #expect(try registry.group(.ban(UserID(3)), by: 2) == pending(1, 3))
        registry = try registry.restored()
        #expect(try registry.join(3, with: 1) == .refused(.banned))
        #expect(try registry.show(1, to: 3) == .refused(.banned))
        #expect(try registry.join(3, with: 2) == .refused(.notFound))
        _ = try registry.set(3, by: 2)
        _ = try registry.remove(3, by: 2)
        #expect(try registry.join(3, with: 1) == pending(1, 6, isNew: true))
    }

    @Test("do not let a silenced member escape by leaving and joining")
    func silences() throws {
        var registry = try MemberTests.group()
        _ = try registry.invite(1)
        _ = try registry.silence(3, until: registry.now + 1_000, by: 2)
        _ = try registry.remove(3, by: 3)
        registry = try registry.restored()
        #expect(try registry.join(3, with: 1) == .refused(.silenced))
        registry.now += 1_000
        #expect(try registry.join(3, with: 1) == pending(1, 5, isNew: true))
    }

    @Test("end when the last member leaves, so that no group is without an owner")
    func emptyGroup() throws {
        var registry = try Registry(users: 2)
        _ = try registry.group(by: 1, [])
        _ = try registry.invite(1, by: 1)
        _ = try registry.remove(1, by: 1)
        #expect(try registry.join(2, with: 1) == .refused(.notFound))
        #expect(try registry.show(1, to: 2) == .refused(.notFound))
    }
}
