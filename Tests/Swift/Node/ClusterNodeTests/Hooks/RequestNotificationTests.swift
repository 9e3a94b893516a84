import AdminWire
import Base
import ChatTypes
import HTTPWire
import Hooks
import Testing

@Suite("Notifications and reports of requests")
struct RequestNotificationTests {
    @Test func `a request rings once, and says that it is one`() throws {
        var scene = try HookScene(isRequest: true, "notify")
        let group = try scene.cluster.createGroup(scene.anna, [scene.ben], at: 0)
        for text in ["one", "two"] {
            try scene.write(text)
            try scene.write("second request", to: group)
            #expect(scene.texts(after: 5) == ["one"])
        }
        try scene.accept(scene.chat, by: [scene.ben])
        try scene.write("three")
        #expect(scene.texts(after: 5) == ["one", "three"])
        #expect(scene.cluster.hook.accepted.map { $0["request"]?.bool } == [true, nil])
    }

    @Test(arguments: [0, 3])
    func `a request rings once, whenever its first message is deleted`(seconds: Int) throws {
        var scene = try HookScene(isRequest: true, "notify")
        try scene.write("typo")
        scene.cluster.pass(.seconds(seconds))
        try scene.amend(2, .delete)
        for text in ["corrected", "more"] {
            scene.cluster.pass(.seconds(5))
            try scene.write(text)
        }
        #expect(scene.texts(after: 5) == [seconds == 0 ? "corrected" : "typo"])
    }

    @Test func `a device that fails makes a request ring no other device again`() throws {
        var scene = try HookScene("notify")
        let members = try ["bad", "good"].map { try scene.person(token: $0) }
        let group = try scene.cluster.createGroup(scene.anna, members, at: 0)
        scene.cluster.hook.answer = { post in
            .status(post.body.text?.contains(#""token":"bad""#) == true ? 500 : 204)
        }
        try scene.write("one", to: group)
        #expect(scene.texts(after: 10) == ["one"])
        try scene.write("two", to: group)
        #expect(scene.texts(after: 10) == ["one"])
    }

    @Test func `only the operator gets the texts that the sender has taken back`() throws {
        var scene = try HookScene(isRequest: true, "report")
        try scene.write("threat")
        try scene.amend(2, .edit, text: "nothing")
        try scene.amend(2, .delete)
        let body = #"{"chat":"\#(scene.chat.digits)","seq":2,"reason":"threat"}"#
        for _ in 1...2 {
            let answer = try scene.cluster.perform("POST /v1/reports", body, by: scene.ben)
            #expect(answer == ["report": "1"])
        }
        #expect(scene.texts(after: 3) == ["nothing"])
        let list = try ReportList.decode(
            scene.cluster.ask(AdminRoutes.reports(.init()), at: 0).body)
        #expect(list.reports.map { $0.entry?["earlier_texts"] } == [["threat"]])
        #expect(list.reports.map { $0.entry?["recovered"]?.bool } == [true])
    }
}
