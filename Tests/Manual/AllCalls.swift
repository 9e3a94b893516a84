// Uses each call of ChatClient as an app would. `package.py` builds and runs it.
import ChatClient
import Foundation
import Synchronization

func expect<Value: Equatable>(_ found: Value, _ wanted: Value, line: Int = #line) {
    if found != wanted { print("line \(line): \(found), expected \(wanted)") }
}

@MainActor
func failure(_ call: () async throws -> some Any) async -> ChatClientFailure? {
    do {
        _ = try await call()
        return nil
    } catch {
        return error as? ChatClientFailure
    }
}

let saved = Mutex<Login?>(nil)
let options = ClientOptions(urls: [CommandLine.arguments[1]])
var saving = options
saving.saveLogin = { login in saved.withLock { $0 = login } }
let anna = try await RookeryClient.register("anna", password: "correct horse", options)
let ben = try await RookeryClient.register("ben", password: "correct horse", saving)
expect(try await anna.findUser("ben")?.user, ben.user)

// More messages at once than the node's rate allows, and more than a page holds.
let group = try await anna.createGroup("Walk", members: [])
try await anna.add(ben.user, to: group)
expect(try await anna.profile(of: ben.user).name, "ben")
let live = await ben.messages(in: group)
let texts = (1...210).map { "\($0)" }
try await withThrowingDiscardingTaskGroup { tasks in
    for text in texts { tasks.addTask { try await anna.send(text, to: group) } }
}
let history = try await ben.history(of: group, limit: 1_000)
expect(history.map(\.text).sorted(), texts.sorted())
var received: [ChatMessage] = []
for try await message in live.prefix(texts.count) { received.append(message) }
expect(received, history)
expect(try await ben.history(of: group, before: history[5].seq, limit: 2), Array(history[3..<5]))

let events = await anna.events()
try await ben.markRead(group, through: history[199].seq)
expect(try await ben.chats().map(\.unread), [10])
for try await case .receipt(let receipt) in events where receipt.read == history[199].seq { break }
try await ben.send("Yes", to: group, replyTo: history[0].seq, mentions: [anna.user])
let reply = try await anna.history(of: group, limit: 1)[0]
expect(reply.replyTo, history[0].seq)
expect(reply.mentions, [anna.user])
try await ben.amend(reply.seq, in: group, .edit, text: "No")
try await anna.amend(reply.seq, in: group, .react(emoji: "👍", isOn: true))
let amended = try await anna.history(of: group, limit: 1)[0]
expect(amended.text, "No")
expect(amended.reactions.map(\.users), [[anna.user]])
expect(await failure { try await anna.amend(reply.seq, in: group, .edit) }?.code, .notAllowed)

// Files that end inside a chunk, and with one.
for count in [5, 2 << 20, 5 << 20] {
    let content = (0..<count).map { UInt8($0 % 251) }
    let id = try await anna.upload(content, name: "map.png", type: "image/png")
    expect(await failure { try await ben.download(id).count }?.code, .notFound)
    try await anna.send("Map", to: group, attachments: [id])
    expect(try await ben.history(of: group, limit: 1)[0].attachments, [id])
    expect(try await ben.download(id) == content, true)
}
expect(await failure { try await anna.upload([1], name: "") }?.code, .invalidField)
expect(await failure { try await ben.download("../a") }, .invalid(#""../a" is no id of an upload"#))

let direct = try await anna.openChat(with: ben.user)
let presence = await ben.events()
try await ben.watch([anna.user])
for try await case .presence(let users) in presence where users.first?.state == .online { break }
try await anna.call("PATCH", "/v1/users/me", json: #"{"about": "Birds"}"#)
expect(try await ben.profile(of: anna.user).about, "Birds")

// Cleo asks Ben for two chats. He declines both, and then accepts one.
let cleo = try await RookeryClient.register("cleo", password: "correct horse", options)
expect(try await cleo.findUsers(startingWith: "Be").map(\.user), [ben.user])
expect(try await cleo.findUsers(matching: "Be", cursor: nil).users.map(\.user), [ben.user])
let asked = try await cleo.openChat(with: ben.user)
let club = try await cleo.createGroup("Club", members: [ben.user])
expect(try await ben.requests().count { $0.settings.requestedBy == cleo.user }, 2)
try await ben.decline(club)
try await ben.declineRequests(from: cleo.user)
expect(try await ben.chats().filter(\.settings.isDeclined).map(\.chat), [asked])
expect(await failure { try await cleo.send("Please", to: asked) }?.code, .notAllowed)
try await ben.accept(asked)
try await ben.block(cleo.user)
expect(await failure { try await cleo.send("Please", to: asked) }?.code, .notAllowed)
try await ben.unblock(cleo.user)
try await ben.changePrivacy(PrivacyChange(reach: .friends, isInDirectory: false))
expect(try await ben.privacy().reach, .friends)
expect(try await cleo.findUsers(startingWith: "Be"), [])

// An edit keeps what it does not give, and an empty list clears.
let file = try await cleo.upload([1], name: "a.png")
let typo = try await cleo.send("Helo", to: asked, attachments: [file]).seq
try await cleo.edit(typo, in: asked, text: "Hello", mentions: [ben.user])
expect(try await ben.history(of: asked).map(\.attachments), [[file]])
try await cleo.edit(typo, in: asked, text: "Hello, Ben", attachments: [])
let edited = try await ben.chats().first { $0.chat == asked }?.lastMessage
expect(edited.map { [$0.mentions.count, $0.attachments.count] }, [1, 0])
expect(try await cleo.uploads().map(\.attachment), [file])
try await cleo.deleteUpload(file)
expect(try await cleo.uploads(), [])

try await ben.amend(history[0].seq, in: group, .react(emoji: "💩", isOn: true))
try await anna.removeReaction("💩", of: ben.user, from: history[0].seq, in: group)
expect(try await anna.history(of: group, before: history[1].seq).map(\.reactions), [[]])
try await anna.ban(cleo.user, from: group)
expect(try await anna.bans(of: group).people.map(\.name), ["cleo"])
try await anna.liftBan(of: cleo.user, in: group)
expect(try await anna.bans(of: group).bans, [])
expect(
    await failure { try await cleo.deleteAccount(password: "no horse") }?.code, .wrongCredentials)
try await cleo.deleteAccount(password: "correct horse")
expect(await failure { try await cleo.chats() }, .loggedOut)

// Dora has neither a second factor nor an outside identity, and the cluster sends no mail.
let dora = try await RookeryClient.register("dora", password: "correct horse", options)
let proof = Proof.password("correct horse")
let phone = try await RookeryClient.logIn("dora", password: "correct horse", otp: nil, options)
for row in try await dora.logIns() where !row.isCurrent {
    try await dora.endLogIn(row.id, proof: proof)
}
expect(await failure { try await phone.chats() }, .loggedOut)
try await dora.endOtherLogIns()
var address = ProfileRequest()
address.email = "dora@example.org"
try await dora.changeAccount(address, proof: proof)
expect(try await dora.account().unconfirmedEmail, address.email)
expect(await failure { try await dora.requestEmailConfirmation() }?.code, .notAllowed)
expect(await failure { try await dora.confirmEmail(code: "AAAA") }?.code, .wrongCredentials)
expect(try await dora.beginSecondFactor(proof: proof).uri.hasPrefix("otpauth://"), true)
expect(await failure { try await dora.turnOnSecondFactor(otp: "none") }?.needsOneTimeCode, true)
try await dora.turnOffSecondFactor()
expect(try await dora.identities(), [])
expect(await failure { try await dora.linkIdentity(assertion: "a.b.c") } != nil, true)
let granted = AuthorizationCode(
    issuer: "work", code: "1", verifier: String(repeating: "v", count: 43),
    redirectURI: "https://app.example/")
expect(await failure { try await dora.linkIdentity(code: granted) } != nil, true)
expect(await failure { try await RookeryClient.logIn(code: granted, options) } != nil, true)
expect(await failure { try await dora.unlinkIdentity("00") }?.code, .notFound)
expect(await failure { try await dora.removePassword() }?.code, .notAllowed)
try await dora.changePassword(from: "correct horse", to: "battery staple", otp: nil)
try await dora.deleteAccount(proof: .password("battery staple"))

try await anna.remove(ben.user, from: group)
expect(await failure { try await ben.send("Out", to: group) }?.code, .notFound)
expect(await failure { try await ben.history(of: group) }?.code, .notFound)
expect(await failure { try await ben.send("Far", to: ChatID(rawValue: .max)) } != nil, true)
expect(await failure { try await ben.call("GET", "/v1/a b\n") } != nil, true)
expect(
    await failure { try await ben.send(String(repeating: "a", count: 3_000_000), to: direct) },
    .invalid("3000000 Unicode scalars, at most 100000"))
expect(
    await failure { try await RookeryClient.register("ben", password: "other horse", options) }?
        .code, .nameTaken)
let cancelled = Task { try await ben.chats() }
cancelled.cancel()
expect(await failure { try await cancelled.value }, .cancelled)

let rest = await ben.messages()
await ben.close()
for try await message in rest { expect(message.text, "") }
expect(await failure { try await ben.send("Closed", to: direct) }, .closed)
let login = try JSONDecoder().decode(Login.self, from: JSONEncoder().encode(saved.withLock { $0 }))
let resumed = try await RookeryClient.resume(login, saving)
expect(saved.withLock { $0 } != login, true)
expect(try await resumed.send("Back", to: direct).ord, 1)
try await resumed.logOut()
expect(await failure { try await RookeryClient.resume(login, options) }, .loggedOut)
expect(
    await failure { try await RookeryClient.resume(login, ClientOptions(urls: [])) },
    .invalid("urls names no node"))
print("done")
