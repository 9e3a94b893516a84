import Base
import ChatWire
import Testing

@Suite("Plain sends")
struct PlainSendTests {
    private static let id = #""client_id":"018bcfe5-6800-7000-8000-000000000001""#

    private static func decode(_ members: String) -> ClientFrame? {
        do throws(FrameFailure) {
            return try ClientFrame.decode(Bytes("{\(members)}"))
        } catch {
            return nil
        }
    }

    /// An unknown member leads to the general decoder, whose result must be the same.
    @Test(
        "are read the same way in one walk and in general",
        arguments: [
            #""op":"send","id":1,"chat":"12",\#(id),"text":"hello""#,
            #""op":"send","id":1,"chat":"12",\#(id),"text":"h\u00e4 \"ö\" \n€","seen":4"#,
            #""op":"send","text":"","seen":0,\#(id),"chat":"18446744073709551615","id":-7"#,
            #" "op" : "send" , "id" : 9007199254740991 , "chat":"1", \#(id) ,"text":"x" "#,
        ])
    func same(_ members: String) throws {
        let plain = try #require(Self.decode(members))
        let general = try #require(Self.decode(members + #","unknown":[1]"#))
        #expect(plain == general)
        guard case .send = plain else {
            Issue.record("\(plain)")
            return
        }
    }

    @Test(
        "and marks and typing give the frames of the general decoder",
        arguments: [
            #""op":"mark","chat":"12","delivered":4,"read":0"#, #""op":"mark","chat":"0""#,
            #""read": 3, "id": 1, "chat": "12", "op": "mark""#,
            #""op":"typing","chat":"12","on":true"#, #""on":false ,"op":"typing","chat":"1""#,
            #""op":"typing","chat":"12""#, #""op":"typing","chat":"12","on":truer"#,
            #""op":"mark","chat":"12","read":1,"read":2"#, #""op":"mark","read":1"#,
            #""op":"mark","chat":"12","read":1.5"#, #""op":"marks","chat":"12""#,
            #""op":"send","id":1,"chat":"12",\#(id),"text":"x","on":true"#,
        ])
    func others(_ members: String) {
        #expect(Self.decode(members) == Self.decode(members + #","unknown":[1]"#))
    }

    @Test(
        "with something wrong are refused as ever",
        arguments: [
            #""op":"send","id":1,"id":2,"chat":"12",\#(id),"text":"x""#,
            #""op":"send","op":"send","id":1,"chat":"12",\#(id),"text":"x""#,
            #""op":"send","id":1,"chat":"12","chat":"13",\#(id),"text":"x""#,
            #""op":"send","id":1,"chat":"12",\#(id),\#(id),"text":"x""#,
            #""op":"send","id":1,"chat":"12",\#(id),"text":"x","text":"y""#,
            #""op":"send","id":1,"chat":"12",\#(id),"text":"x","seen":1,"seen":2"#,
            #""op":"send","id":1,"chat":"12",\#(id),"text":"x","seen":-1"#,
            #""op":"send","id":9007199254740992,"chat":"12",\#(id),"text":"x""#,
            #""op":"send","id":1,"chat":12,\#(id),"text":"x""#,
            #""op":"send","id":1,"chat":"12",\#(id)"#,
            #""op":"send","chat":"12",\#(id),"text":"x""#,
        ])
    func wrong(_ members: String) {
        #expect(Self.decode(members) == nil)
    }
}
