import AdminWire
import Base
import ChatTypes
import Testing

@Suite struct AdminRouteTests {
    /// Checks the request of a route, and that the route reads the same input from it.
    private func expect<Input, Answer>(
        _ route: AdminRoute<Input, Answer>, _ input: Input, sends line: String? = nil,
        sourceLocation: SourceLocation = #_sourceLocation
    ) throws {
        let request = route(input).request
        if let line {
            #expect(
                "\(request.method.rawValue) \(request.target)" == line,
                sourceLocation: sourceLocation)
        }
        let parts = try #require(route.path.parts(of: request.target, body: request.body))
        #expect(try Input(parts: parts) == input, sourceLocation: sourceLocation)
    }

    @Test("a subject goes into the path")
    func subjects() throws {
        try expect(AdminRoutes.chat, ChatID(17), sends: "GET /admin/v1/chats/17")
        try expect(AdminRoutes.userDevices, .id(UserID(7)), sends: "GET /admin/v1/users/7/devices")
        try expect(AdminRoutes.userDevices, .name("17"), sends: "GET /admin/v1/users/=17/devices")
        try expect(AdminRoutes.userInPath, .name("Änna & co/ü%"))
        #expect(try AdminRoutes.userInPath.input(in: "/admin/v1/users/anna%20b") == .name("anna b"))
        #expect(try AdminRoutes.userInPath.input(in: "/admin/v1/users/7/devices") == nil)
    }

    @Test("parameters go into the query")
    func queries() throws {
        try expect(AdminRoutes.groups, GroupsQuery(digests: false), sends: "GET /admin/v1/groups")
        try expect(
            AdminRoutes.groups, GroupsQuery(digests: true),
            sends: "GET /admin/v1/groups?digests=true")
        try expect(AdminRoutes.ring, RingQuery(arcs: false), sends: "GET /admin/v1/ring")
        try expect(AdminRoutes.ring, RingQuery(arcs: true), sends: "GET /admin/v1/ring?arcs=1")
        try expect(
            AdminRoutes.history, HistorySpan(seconds: 9), sends: "GET /admin/v1/history?span=9")
        try expect(AdminRoutes.events, EventFilter())
        try expect(AdminRoutes.reports, PageQuery())
        try expect(AdminRoutes.audit, AuditQuery(of: .key))
        for user in [UserReference.id(UserID(.max)), .name("17"), .name("Ä&user=1")] {
            try expect(AdminRoutes.ringOwner, UserQuery(user))
        }
        let named = try AdminRoutes.ringOwner.input(in: "/admin/v1/ring/owner?user=anna%20b")
        #expect(named?.user == .name("anna b"))
        try expect(AdminRoutes.znode, ZnodeRequest(.stat, of: "/"))
        try expect(AdminRoutes.znode, ZnodeRequest(.data, of: "/a&show=stat"))
        try expect(AdminRoutes.znode, ZnodeRequest(.children, of: "Ä ?=%"))
    }

    @Test("a user's name goes into the query, and an id into the path")
    func users() {
        #expect(AdminRoutes.user(.id(UserID(3))).request.target == "/admin/v1/users/3")
        #expect(AdminRoutes.user(.name("17")).request.target == "/admin/v1/users?name=17")
    }

    @Test("a shape goes into the body")
    func bodies() throws {
        try expect(
            AdminRoutes.backup, BackupRequest(.begin, of: .max), sends: "POST /admin/v1/backup")
        try expect(AdminRoutes.importUser, UserImport(name: "a", displayName: "b", hash: "c"))
        try expect(AdminRoutes.issueToken, TokenRequest(name: "anna", device: "laptop"))
        try expect(
            AdminRoutes.createKey,
            KeyCreation(name: "a", hash: SHA256.hash("b"), rights: [.read, .import]))
        try expect(AdminRoutes.revokeKeys, KeyRevocation(name: "a", key: DeviceID(4)))
        try expect(AdminRoutes.confirmKey, KeyConfirmation(name: "a", key: DeviceID(4)))
    }

    @Test(
        "a change has a subject and a body",
        arguments: [
            (UserReference.name("a.b"), AccountChange(.disable)),
            (.name("17"), AccountChange(.revoke, device: DeviceID(4))),
            (.id(UserID(7)), AccountChange(.resetPassword, hash: "$y$x")),
        ])
    func changes(user: UserReference, change: AccountChange) throws {
        let request = AdminRoutes.changeUser(user, change).request
        let parts = try #require(
            AdminRoutes.changeUser.path.parts(of: request.target, body: request.body))
        let read = try ChangeOf<UserReference, AccountChange>(parts: parts)
        #expect(read.subject == user)
        #expect(read.body == change)
    }
}
