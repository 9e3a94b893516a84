import ChatClient
import Credentials
import Synchronization
import TestSupport
import Testing

#if !PORTABLE
    import ClientOperations
#endif

@Suite(
    "The Swift library and the table of operations", .needsOwnProcess, .needsPrograms,
    .timeLimit(.minutes(3)))
struct EveryCallTests {
    @Test func `each operation has a function, whose request a real node accepts`() async throws {
        try await ProxiedCluster.run { cluster in
            let tour = Tour(
                cluster: cluster, anna: try await cluster.user("anna"),
                ben: try await cluster.user("ben"))
            try await tour.accounts()
            try await tour.ownData()
            try await tour.consent()
            try await tour.friends()
            try await tour.groups()
            try await tour.messages()
            try await tour.threads()
            try await tour.sealedChat()
            try await tour.backEnd()
            try await tour.managedChat()
            try await tour.deletions()
            try await tour.otherLogIns()
            try await tour.recoveryAddress()
            try await tour.secondFactor()
            try await tour.identities()
            try await tour.logIns()
            try await tour.forgottenPassword()
            #if !PORTABLE
                let calls = cluster.proxies[0].state.withLock { $0.calls }
                let served = Set(
                    calls.map { call in OperationTable.endpoints.first { Self.matches(call, $0) } })
                // Long polling only stands in for the WebSocket, which this library always has.
                let missing = OperationTable.endpoints.filter {
                    !served.contains($0) && !$0.contains("/v1/poll")
                }
                #expect(missing == [])
            #endif
        }
    }

    private static func matches(_ call: String, _ endpoint: String) -> Bool {
        let (given, wanted) = (call.split(separator: "?"), endpoint.split(separator: "?"))
        guard wanted.count == 1 || call.contains("?" + wanted[1]) else { return false }
        return given[0].split(separator: "/").elementsEqual(wanted[0].split(separator: "/")) {
            $0 == $1 || $1.hasPrefix("{")
        }
    }
}

/// Uses the typed functions, and never `call`.
private struct Tour {
    let cluster: ProxiedCluster
    let anna: RookeryClient
    let ben: RookeryClient

    func accounts() async throws {
        var change = ProfileRequest()
        change.displayName = "Anna Berg"
        try await anna.changeAccount(change)
        #expect(try await anna.account().displayName == "Anna Berg")
        #expect(try await ben.findUser("anna")?.user == anna.user)
        #expect(try await ben.findUsers(startingWith: "Berg").map(\.user) == [anna.user])
        let found = try await ben.findUsers(matching: "berg an")
        #expect(found.users.map(\.user) == [anna.user] && found.cursor == nil)
        #expect(try await ben.profile(of: anna.user).name == "anna")
        #expect(try await ben.profiles(of: [anna.user, ben.user]).map(\.name) == ["anna", "ben"])
        #expect(try await anna.pushProviders().providers == [])
        try await anna.turnOnPush(provider: "own", token: "1")
        #expect(try await anna.devices().map(\.hasPush) == [true])
        let options = PushOptions(isDataOnly: true)
        try await anna.turnOnPush(provider: "fcm", token: "2", options: options)
        try await anna.turnOffPush()
        #expect(try await anna.devices().map(\.hasPush) == [false])
    }

    func ownData() async throws {
        let notices = await anna.notices()
        let version = try await anna.setData(["a": 1], for: "draft.1", ifVersion: 0)
        #expect(try await notices.take(1) == [.data(key: "draft.1", version: version)])
        #expect(try await anna.data(for: "draft.1")?.value == #"{"a":1}"#)
        #expect(try await anna.dataKeys().map(\.key) == ["draft.1"])
        let stale = try await failure { try await anna.setData(2, for: "draft.1", ifVersion: 0) }
        #expect(stale?.code == .versionConflict)
        try await anna.removeData(for: "draft.1")
        #expect(try await anna.data(for: "draft.1") == nil)
        let dots = try await failure { try await anna.removeData(for: "..") }
        #expect(dots == .invalid(#"".." is no key of a value"#))
    }

    func consent() async throws {
        let cleo = try await cluster.user("cleo")
        let direct = try await cleo.openChat(with: ben.user)
        let club = try await cleo.createGroup("Club", members: [ben.user])
        try await cleo.requestFriendship(with: ben.user)
        try await ben.declineFriendship(with: cleo.user)
        #expect(try await ben.friends().friends == [])
        try await ben.decline(club)
        #expect(try await ben.requests().map(\.chat) == [direct])
        try await ben.declineRequests(from: cleo.user)
        #expect(try await ben.chat(direct).settings.isDeclined)
        try await ben.accept(direct)
        try await ben.block(cleo.user)
        #expect(try await ben.blockedUsers() == [cleo.user])
        #expect(try await ben.blockedProfiles().isEmpty)
        try await ben.unblock(cleo.user)
        try await ben.report(.user(cleo.user), reason: "spam", text: "Twice")
        #expect(try await cluster.control("reports").contains("Twice"))
        try await cleo.deleteAccount(password: ProxiedCluster.password)
        #expect(try await ben.profile(of: cleo.user).isDeleted)
    }

    func friends() async throws {
        let notices = await anna.notices()
        try await ben.requestFriendship(with: anna.user)
        #expect(try await notices.contains(.friend(ben.user, .requested)))
        try await anna.acceptFriendship(with: ben.user)
        #expect(try await ben.friends().friends.map(\.relation) == [.friend])
        try await ben.endFriendship(with: anna.user)
        #expect(try await anna.friends().friends == [])
    }

    func groups() async throws {
        let chat = try await anna.createGroup(nil, members: [])
        try await anna.changeGroup(chat, GroupEdit(title: "Walk"))
        let code = try await anna.createInvite(to: chat, uses: 2)
        #expect(try await ben.preview(invite: code).title == "Walk")
        #expect(try await ben.join(invite: code) == chat)
        #expect(try await anna.invites(to: chat).map(\.uses) == [1])
        try await anna.revoke(invite: code)
        try await anna.changeMember(ben.user, of: chat, MemberRequest(role: .admin))
        #expect(try await ben.members(of: chat).members.map(\.role) == [.owner, .admin])
        var settings = SettingsRequest()
        settings.isPinned = true
        try await anna.changeSettings(of: chat, settings)
        #expect(try await anna.chat(chat).settings.isPinned)
        try await anna.ban(ben.user, from: chat)
        #expect(try await anna.bans(of: chat).bans.map(\.user) == [ben.user])
        try await anna.liftBan(of: ben.user, in: chat)
        let named = try await anna.profiles(in: chat, around: SequenceNumber(1))
        #expect(named.map(\.user) == [anna.user, ben.user])
    }

    func messages() async throws {
        let chat = try await anna.openChat(with: ben.user)
        let file = try await anna.upload([1, 2], name: "map")
        let order = OutgoingMessage("Order", attachments: [file], type: "shop/order", data: 1)
        let seq = try await anna.send(order, to: chat).seq
        try await anna.edit(seq, in: chat, text: "Fähre & Bus", data: 2)
        let found = try #require(try await ben.search("bus & fähre", in: chat).entries.first)
        #expect([found.type, found.data] == ["shop/order", "2"])
        #expect(try await ben.download(file) == [1, 2])
        #expect(try await anna.uploads().count == 1)
        try await anna.deleteUpload(file)
        #expect(try await ben.entries(of: chat).entries.map(\.kind) == [.join, .message, .edit])
        try await ben.accept(chat)
        try await ben.markDelivered(chat, through: seq)
        #expect(try await anna.receipts(of: chat).map(\.delivered) == [seq])

        var notices = await ben.notices().makeAsyncIterator()
        try await anna.setTyping(true, in: chat)
        #expect(try await notices.next() == .typing(chat: chat, user: anna.user, isOn: true))
        try await anna.signal("ring", data: 3, in: chat)
        let ring = ChatNotice.signal(
            Signal(chat: chat, name: "ring", data: "3"), from: anna.user, device: await anna.device)
        #expect(try await notices.next() == ring)
        try await ben.signal("ring", in: ChatID(999))
        if case .refused(let report) = try await notices.next() {
            #expect(report.code == .notFound)
        } else {
            Issue.record("a signal to no chat was not refused")
        }
        let deep = (0..<40).reduce(JSONValue.null) { inner, _ in [inner] }
        let refusal = try await failure {
            try await anna.send(OutgoingMessage("", data: deep), to: chat)
        }
        #expect(refusal == .invalid("data: is too deep, or has too many values"))
    }

    func threads() async throws {
        let chat = try await anna.createGroup(nil, members: [ben.user])
        let first = try await anna.send("When?", to: chat).seq
        try await ben.follow(thread: first, in: chat)
        let reply = try await anna.send(OutgoingMessage("Nine?", thread: first), to: chat).seq
        let unread = try await ben.threads(in: chat, onlyUnread: true).threads
        #expect(unread.map(\.thread) == [first] && unread.map(\.first?.text) == ["When?"])
        try await ben.markRead(chat, through: reply, in: .replies(to: first))
        #expect(try await anna.receipts(of: chat, thread: first).map(\.threadRead) == [reply])
        try await ben.unfollow(thread: first, in: chat)
        let page = try await ben.messagePage(of: chat, .withoutReplies)
        #expect(page.entries.map(\.replies?.state?.isFollowing) == [false])
    }

    func sealedChat() async throws {
        #expect(try await ben.storeKeyPackages(["once"], lastResort: "again").hasLastResort)
        #expect(try await ben.storeKeyPackages([]).count == 1)
        let key = try #require(try await anna.claimKeyPackages(of: [ben.user]).first)
        #expect(key.package == "once" && !key.isLastResort)
        #expect(try await anna.claimKeyPackages(of: [ben.user]).map(\.package) == ["again"])
        let chat = try await anna.createChat(.sealed(with: ben.user))
        let welcome = CommitWelcome("come in", to: [.init(user: key.user, device: key.device)])
        let seq = try await anna.commit("add", epoch: 0, welcomes: [welcome], to: chat).seq
        let expected = ReceivedWelcome(seq: seq, epoch: 0, bytes: "come in")
        #expect(try await ben.welcomes(in: chat) == [expected])
        #expect(try await anna.welcomes(in: chat) == [])
        try await ben.propose("remove me", inEpoch: 1, to: chat)
        try await anna.commit("remove", epoch: 1, groupInfo: "join here", to: chat)
        #expect(try await ben.groupInfos(in: chat).map(\.bytes) == ["join here"])
        let late = OutgoingMessage(sealed: "late", inEpoch: 0)
        await #expect(throws: ChatClientFailure.self) {
            try await ben.send(late, to: chat) { _ in late }
        }
        try await ben.send(late, to: chat) { OutgoingMessage(sealed: "again", inEpoch: $0) }
        let history = try await anna.history(of: chat)
        #expect(history.map(\.sealed) == ["add", "remove me", "remove", "again"])
        #expect(history.map(\.isProposal) == [false, true, false, false])
        try await ben.storeKeyPackages(
            ["other"], suite: 2, expires: WallTime(milliseconds: 1 << 50))
        #expect(
            try await anna.claimKeyPackages(of: [ben.user], suite: 2).map(\.package) == ["other"])
    }

    func backEnd() async throws {
        let bot = try await cluster.bot()
        let eva = try await bot.createUser(external: "a&b", displayName: "Eva")
        #expect(try await bot.findUser(external: "a&b")?.user == eva)
        let group = ConversationRequest.group(GroupRequest(members: [anna.user]))
        let chat = try await bot.createChat(group, external: "\"1\"", onBehalfOf: eva)
        #expect(try await bot.createChat(group, external: "\"1\"", onBehalfOf: eva) == chat)
        let sent = try await bot.post(OutgoingMessage("Posted"), to: chat, onBehalfOf: eva)
        let entry: JSONValue = [
            "source": "1", "time": .integer(sent.time.milliseconds), "from": .text(eva.digits),
            "kind": "message", "text": "Imported",
        ]
        #expect(try await bot.importEntries([entry], into: chat).head == sent.seq.next)
        #expect(try await anna.history(of: chat).map(\.from) == [eva, eva])
        try await bot.removeMessage(sent.seq, from: chat)
        #expect(try await anna.history(of: chat).map(\.text) == ["Imported"])
        let refusal = try await failure { try await anna.createChat(group, onBehalfOf: eva) }
        #expect(refusal == .invalid("onBehalfOf needs a log-in with a server key"))
    }

    func managedChat() async throws {
        let bot = try await cluster.bot(may: "chats,read,write,members,users")
        let ida = try await bot.createUser(external: "ida", data: ["tier": 1, "new": true])
        try await bot.changeData(of: ida, ["new": .null])
        #expect(try await bot.profile(of: ida).data?.json == #"{"tier":1}"#)
        let group = ConversationRequest.group(GroupRequest(members: [ida, anna.user]))
        let chat = try await bot.createChat(group, external: "order/7?", data: ["paid": false])
        try await bot.changeData(of: chat, ["paid": true])
        let found = try #require(try await bot.findChat(external: "order/7?"))
        #expect(found.chat == chat && found.external == "order/7?")
        #expect(try await anna.chat(chat).groupSettings?.data?.json == #"{"paid":true}"#)
        let members = try await bot.members(of: chat)
        #expect(members.members.map(\.role) == [.member, .member])
        #expect(members.externalIDs == [ida: "ida"])
        try await bot.postSignal("packing", data: 3, in: chat, to: [ida])
        try await bot.post(OutgoingMessage("Shipped"), to: chat)
        #expect(try await anna.history(of: chat).map(\.from) == [bot.user])
        try await bot.changeGroup(chat, GroupEdit(settings: GroupSettings(isFrozen: true)))
        #expect(try await anna.chat(chat).groupSettings?.isFrozen == true)
        #expect(try await failure { try await anna.send("Late", to: chat) }?.code == .notAllowed)
        try await bot.deleteChat(chat)
        #expect(try await bot.findChat(external: "order/7?") == nil)
    }

    func deletions() async throws {
        let chat = try await anna.createGroup(nil, members: [ben.user])
        let kept = try await anna.send("Kept", to: chat).seq
        try await ben.amend(kept, in: chat, .react(emoji: "👍", isOn: true))
        // One request removes at most 100.
        try await withThrowingDiscardingTaskGroup { [ben] group in
            for _ in 0..<100 { group.addTask { try await ben.send("Buy", to: chat) } }
        }
        #expect(try await anna.removeMessages(of: ben.user, from: chat) == 101)
        #expect(try await ben.history(of: chat).map(\.text) == ["Kept"])

        #expect(try await anna.chat(chat).isDeletable)
        #expect(try await failure { try await ben.deleteChat(chat) }?.code == .notAllowed)
        let events = await ben.events()
        try await anna.deleteChat(chat)
        let isAnnounced = try await events.contains { event in
            guard case .chat(let change) = event else { return false }
            return change.chat == chat && change.change == .removed
        }
        #expect(isAnnounced)
        #expect(try await failure { try await ben.send("Late", to: chat) }?.code == .notFound)
    }

    func otherLogIns() async throws {
        let dora = try await cluster.user("dora")
        let notices = await dora.notices()
        let phone = try await logIn("dora")
        #expect(try await notices.contains(.account(.logIn)))
        #expect(try await dora.account().accountVersion == 2)
        let other = try #require(try await dora.logIns().first { !$0.isCurrent })
        let wrong = try await failure { try await dora.endLogIn(other.id, proof: .password("no")) }
        #expect(wrong?.code == .wrongCredentials)
        try await dora.endLogIn(other.id)
        #expect(try await failure { try await phone.chats() } == .loggedOut)
        let word = try await failure { try await dora.endLogIn("others") }
        #expect(word == .invalid(#""others" is no id of a log-in"#))
        try await dora.removeDevice(logIn("dora").device, proof: .password(ProxiedCluster.password))
        let ended = await (try await logIn("dora")).notices()
        try await dora.endOtherLogIns()
        #expect(try await dora.logIns().map(\.isCurrent) == [true])
        // The error before the socket closes is no refusal of a signal.
        #expect(try await failure { try await ended.take(1) } == .loggedOut)
    }

    func recoveryAddress() async throws {
        var change = ProfileRequest()
        change.email = "anna@example.org"
        try await anna.changeAccount(change, proof: .password(ProxiedCluster.password))
        #expect(try await anna.account().recoveryEmail == change.email)
        try await anna.requestEmailConfirmation()
        let guess = try await failure { try await anna.confirmEmail(code: "AAAA") }
        #expect(guess?.code == .wrongCredentials)
        try await anna.confirmEmail(code: cluster.proxies[0].hookCodes.stream.take(1)[0])
        #expect(try await anna.account().isEmailConfirmed)
    }

    func secondFactor() async throws {
        let (password, options) = (ProxiedCluster.password, cluster.options)
        let (logins, saved) = AsyncStream<Login>.makeStream()
        var saving = options
        saving.saveLogin = { saved.yield($0) }
        try await RookeryClient.register("finn", password: password, saving).close()
        // A log-in that was refreshed is no proof.
        let finn = cluster.keep(try await RookeryClient.resume(logins.take(1)[0], options))
        #expect(try await failure { try await finn.beginSecondFactor() }?.needsProof == true)
        let secret = try await finn.beginSecondFactor(proof: .password(password)).secret
        let otp = try Self.code(of: secret, at: await finn.clusterTime)
        let codes = try await finn.turnOnSecondFactor(otp: otp, password: password)
        try #require(codes.count == 10)
        #expect(try await failure { try await logIn("finn") }?.needsOneTimeCode == true)
        try await RookeryClient.logIn("finn", password: password, otp: codes[0], options).close()
        try await finn.changePassword(from: password, to: "battery staple", otp: codes[1])
        let used = try await failure {
            try await finn.turnOffSecondFactor(proof: .password("battery staple", otp: codes[1]))
        }
        #expect(used?.needsOneTimeCode == true)
        try await finn.turnOffSecondFactor(proof: .password("battery staple", otp: codes[2]))
        #expect(try await finn.account().recoveryCodesCount == nil)
        try await finn.deleteAccount(proof: .password("battery staple"))
    }

    func identities() async throws {
        let gus = try await cluster.user("gus")
        #expect(try await failure { try await gus.removePassword() }?.code == .notAllowed)
        let first = try await gus.linkIdentity(
            assertion: cluster.assertion(for: "gus-1"), proof: .password(ProxiedCluster.password))
        let second = try await cluster.bot().linkIdentity(external: "gus-2", onBehalfOf: gus.user)
        // The id that a key has linked is the app's, so its user neither sees nor unlinks it.
        #expect(try await gus.identities().map(\.id) == [first.id])
        #expect(try await failure { try await gus.unlinkIdentity(second.id) }?.code == .notAllowed)
        try await gus.unlinkIdentity(first.id)
        try await gus.removePassword()
        #expect(try await gus.account().hasPassword == false)

        // This cluster has no provider, so the node reads the code and refuses its issuer.
        let code = AuthorizationCode(
            issuer: "work", code: "1", verifier: String(repeating: "v", count: 43),
            redirectURI: "https://app.example/")
        let refusals = [
            try await failure { try await gus.linkIdentity(code: code) },
            try await failure { try await RookeryClient.logIn(code: code, cluster.options) },
        ]
        #expect(refusals.map { $0?.description.contains("issuer") } == [true, true])
    }

    private func logIn(_ name: String) async throws -> RookeryClient {
        cluster.keep(
            try await RookeryClient.logIn(name, password: ProxiedCluster.password, cluster.options))
    }

    /// What an authenticator app shows for a secret in base32.
    private static func code(of secret: String, at time: WallTime) throws -> String {
        let alphabet = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZ234567")
        var (bytes, bits, bitsCount) = ([UInt8](), 0, 0)
        for letter in secret {
            let value = try #require(alphabet.firstIndex(of: letter))
            (bits, bitsCount) = ((bits & 0xFF) << 5 | value, bitsCount + 5)
            guard bitsCount >= 8 else { continue }
            bitsCount -= 8
            bytes.append(UInt8(truncatingIfNeeded: bits >> bitsCount))
        }
        let digits = TOTP.code(of: Bytes(bytes), in: TOTP.step(at: time))
        return String(String(1_000_000 + digits).dropFirst())
    }

    func forgottenPassword() async throws {
        let options = cluster.options
        #expect(try await RookeryClient.logInMethods(options).isRegistrationOpen)
        try await RookeryClient.requestResetCode(for: "ben", options)
        let link = try await cluster.control("user", "reset-password", "ben", "--link", "--json")
        let code = try #require(try JSONValue.parse(Bytes(link))["code"]?.string)
        try await RookeryClient.resetPassword(of: "ben", code: code, to: "another horse", options)
        try await RookeryClient.logIn("ben", password: "another horse", options).close()
    }

    func logIns() async throws {
        try await anna.changePassword(from: ProxiedCluster.password, to: "battery staple")
        let (logins, saved) = AsyncStream<Login>.makeStream()
        var options = cluster.options
        options.saveLogin = { saved.yield($0) }
        try await RookeryClient.logIn("anna", password: "battery staple", options).close()
        let phone = cluster.keep(try await RookeryClient.resume(logins.take(1)[0], options))
        try await anna.removeDevice(phone.device)
        #expect(try await failure { try await phone.chats() } == .loggedOut)
        try await anna.logOut()
    }
}
