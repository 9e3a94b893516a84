import Base
import ChatTypes
import ChatWire
import ClusterRequests
import Credentials
import Gateway
import HTTPWire
import MembershipWire
import Testing

@Suite("The time that an import gives to a change")
struct ImportTimeTests {
    @Test("is an invalid field until the upgrade is finished, and no group is asked")
    func thirdFormat() throws {
        var rig = Rig()
        rig.gateway.format = .third
        let client = rig.connect()
        let token = ServerKeyToken(secret: SHA256.hash("secret")).text.text ?? ""
        try rig.request(.delete, "/v1/chats/1/members/2?time=5", token: token, on: client)
        let key = ServerKey(
            id: DeviceID(5), bot: Rig.user(0), name: "mover", rights: [.members, .import],
            created: WallTime(milliseconds: 0))
        rig.answer(.found(.app(.key(key, .active))))
        let body = try JSONValue.parse(try #require(try rig.response(on: client)).body)
        #expect(body["code"]?.string == "invalid_field" && body["field"]?.string == "time")
        #expect(rig.asked.isEmpty)
    }
}
