internal import Base
internal import ChatTypes
internal import MembershipWire

/// A name, an external id or other bytes that belong to at most one user or chat. The partition to
/// which the key hashes decides who has it.
struct UniqueKey: Hashable, Sendable {
    enum Kind: UInt8, Hashable, Sendable, ByteCodable {
        case name = 0
        /// A user's id at an app or an identity provider.
        case externalUser = 1
        /// An app's own id for a chat.
        case externalChat = 2
        case pushToken = 3
        /// The hash of a server key. It belongs to the key's bot.
        case serverKey = 4
        /// A confirmed e-mail address.
        case address = 5
    }

    let kind: Kind
    let bytes: Bytes

    init(_ kind: Kind, _ bytes: Bytes) {
        self.kind = kind
        self.bytes = bytes
    }

    init(_ name: AccountName) { self.init(.name, Bytes(name.bytes)) }

    init(_ address: EmailAddress) { self.init(.address, Bytes(address.comparedBytes)) }

    init(_ identity: PushIdentity) {
        // Different providers and addresses give different bytes, because the length comes first.
        var writer = ByteWriter()
        writer.writeCounted(identity.provider)
        writer.writeRaw(identity.address)
        self.init(.pushToken, writer.take())
    }

    /// The partition that decides who has the key. All server keys go to the fixed partition
    /// `moderation`, which can thus count them.
    var partition: PartitionID { kind == .serverKey ? .moderation : .inAccounts(key: bytes) }

    /// Nil unless this is the key of a push token.
    var pushIdentity: PushIdentity? {
        guard kind == .pushToken else { return nil }
        var reader = ByteReader(bytes)
        do throws(DecodeFailure) {
            return PushIdentity(
                provider: try reader.readCounted(), address: try reader.readRaw(reader.left))
        } catch {
            return nil
        }
    }
}

extension UniqueKey: ByteCodable {
    func encode(into writer: inout ByteWriter) { writer.write(kind, bytes) }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(try reader.read(), try reader.readCounted().detached())
    }
}
