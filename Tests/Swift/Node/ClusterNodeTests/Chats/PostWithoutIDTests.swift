import Base
import ChatTypes
import ChatWire
import HTTPWire
import Testing

@Suite("A post without a client id")
struct PostWithoutIDTests {
    private var scene: HookScene
    private var caller: Person

    init() throws {
        scene = try HookScene(hooks: [])
        caller = try scene.cluster.createKey("shop", may: [.write]).acting(for: scene.anna.user)
    }

    private mutating func post(_ text: String = "shipped", key: String? = nil) throws -> Int {
        caller.idempotencyKey = key
        let body = Bytes(#"{"text":"\#(text)"}"#)
        return try scene.cluster.call(.postMessage(scene.chat), body, by: caller, at: 0).status
    }

    @Test("is new each time", arguments: [true, false])
    mutating func plain(isByUser: Bool) throws {
        if isByUser { caller = scene.anna }
        #expect(try [post(), post()] == [201, 201])
    }

    @Test("repeats no post of another caller")
    mutating func otherCallers() throws {
        let other = try scene.cluster.createKey("other", may: [.write]).acting(for: scene.anna.user)
        for person in [caller, other, scene.anna, scene.ben] {
            caller = person
            #expect(try [post(key: "a"), post(key: "a")] == [201, 200])
        }
    }

    @Test("is refused after a block")
    mutating func blocked() throws {
        try scene.cluster.perform("PUT /v1/blocks/\(scene.anna.user.digits)", by: scene.ben)
        caller = scene.anna
        #expect(try [post(), post(key: "a")] == [403, 403])
    }

    @Test("is found by its Idempotency-Key for a day, and is new after two")
    mutating func repeated() throws {
        let keys = (1...12).map { "order \($0)" }
        for key in keys { #expect(try post(key: key) == 201) }
        for (minutes, status) in [(0, 200), (720, 200), (1_438, 200), (2_880, 201)] {
            scene.cluster.nodes[0].wallOffset = Int64(minutes) * 60_000
            scene.cluster.pass(.seconds(2))
            for key in keys {
                #expect(
                    try [post(key: key), post("lost", key: key)] == [status, 409], "\(minutes)")
            }
        }
    }
}
