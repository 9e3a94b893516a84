import Base
import FaultTesting
import Testing

@Suite("The checker of a device that applies only sync")
struct CursorsConvergeTests {
    private static let removed = #"{"op":"chat","chat":"7","change":"removed"}"#
    private static let pinned = #"{"op":"chat","chat":"7","change":"settings","pinned":true}"#
    private static let muted = #"{"op":"chat","chat":"7","change":"muted","muted_until":9}"#

    private static func row(unread: Int = 0, _ settings: String = "") -> String {
        #"{"chat":"7","kind":"group","head":4,"ord":3,"read":1,"unread":\#(unread),"#
            + #""members_version":1\#(settings)}"#
    }

    private static func page(_ row: String = "", changes: String = "", isReset: Bool = false)
        -> String
    {
        #"{"chats":[\#(row)],"changes":[\#(changes)],"reset":\#(isReset),"cursor":"A","done":true}"#
    }

    /// The device has a plain row of chat 7, and then applies `next`.
    private func converges(after next: String, to row: String) throws -> Bool {
        var history = History()
        let pages: [(CursorsConverge.Kind, String)] = [
            (.sync, Self.page(Self.row())), (.sync, next), (.freshList, Self.page(row)),
        ]
        for (kind, text) in pages {
            let page = try JSONValue.parse(Bytes(text))
            _ = history.begin(CursorsConverge.call(kind, page: page, during: .start ... .start))
        }
        let violations = Verdict.ofCalls(history).flatMap(\.violations)
        #expect(violations.allSatisfy { $0.detail.contains("a fresh list has") })
        return violations.isEmpty
    }

    @Test func `a removal needs the row of a later membership`() throws {
        #expect(try converges(after: Self.page(changes: Self.removed), to: ""))
        #expect(try converges(after: Self.page(Self.row(), changes: Self.removed), to: Self.row()))
        #expect(try !converges(after: Self.page(changes: Self.removed), to: Self.row()))
    }

    @Test func `a chat that is gone needs a removal or a reset`() throws {
        #expect(try converges(after: Self.page(isReset: true), to: ""))
        #expect(try !converges(after: Self.page(), to: ""))
    }

    @Test func `another count needs a row`() throws {
        #expect(try converges(after: Self.page(Self.row(unread: 3)), to: Self.row(unread: 3)))
        #expect(try !converges(after: Self.page(), to: Self.row(unread: 3)))
    }

    @Test func `a muting until 0 is none`() throws {
        let unmuted = #"{"op":"chat","chat":"7","change":"muted","muted_until":0}"#
        #expect(try converges(after: Self.page(changes: unmuted), to: Self.row()))
    }

    @Test func `changes of settings apply to the stored row`() throws {
        let both = Self.row(#","pinned":true,"muted_until":9"#)
        #expect(try converges(after: Self.page(changes: "\(Self.pinned),\(Self.muted)"), to: both))
        #expect(try !converges(after: Self.page(changes: Self.pinned), to: both))
    }
}
