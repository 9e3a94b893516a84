import Base
import ChatWire
import MembershipWire

/// An invite as clients see it: its secret in 22 characters of base64url, then the id of its chat.
/// The code names its chat, so the membership group needs no index of all invites.
struct InviteCode: Sendable {
    private static let secretCharactersCount = 22

    /// The one error for every code that does not work, so that guesses reveal nothing about a
    /// chat.
    static let unknown = ErrorReport(.notFound, "invite not found")

    let chat: ChatID
    let secret: InviteSecret

    var text: String { Base64URL.encode(secret.encoded()) + chat.digits }
}

extension InviteCode {
    init(_ text: Bytes) throws(ErrorReport) {
        let count = Self.secretCharactersCount
        guard text.count > count, let number = text.suffix(from: count).decimalNumber,
            let characters = text.slice(0..<count).text, let bytes = Base64URL.decode(characters)
        else { throw Self.unknown }
        do throws(DecodeFailure) {
            secret = try InviteSecret(decoding: bytes)
        } catch {
            throw Self.unknown
        }
        chat = ChatID(number)
    }
}
