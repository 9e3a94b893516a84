public import Base

/// The body of a successful reply. Each case names the operations that it answers.
public enum ReplyBody: Hashable, Sendable {
    /// For delete, ping, auth, setWatches, setWatches2, checkWatches, removeWatches, closeSession.
    case nothing
    /// For create, the path of the new znode. For sync, the requested path.
    case path(ZnodePath)
    /// For create2, createContainer and createTTL.
    case created(ZnodePath, ZnodeStat)
    /// For exists, setData and setACL.
    case stat(ZnodeStat)
    /// For getData and reconfig.
    case data(Bytes?, ZnodeStat)
    /// For getACL.
    case access([AccessEntry], ZnodeStat)
    /// For getChildren: the children's names.
    case children([Bytes])
    /// For getChildren2: the children's names, and the parent's stat.
    case childrenWithStat([Bytes], ZnodeStat)
    /// For getEphemerals.
    case ephemerals([ZnodePath])
    /// For getAllChildrenNumber.
    case count(Int32)
    /// For multi and multiRead, even if operations failed.
    case results([MultiResult])
    /// For addWatch, the only reply that repeats the header's error code 0.
    case watchAdded
    /// For whoAmI.
    case identities([AccessIdentity])
    /// For sasl.
    case token(Bytes?)
}

extension ReplyBody {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .nothing: break
        case .path(let path): path.encode(into: &writer)
        case .created(let path, let stat):
            path.encode(into: &writer)
            stat.encode(into: &writer)
        case .stat(let stat): stat.encode(into: &writer)
        case .data(let data, let stat):
            writer.writeJute(optional: data)
            stat.encode(into: &writer)
        case .access(let entries, let stat):
            writer.writeJute(vector: entries)
            stat.encode(into: &writer)
        case .children(let names): writer.writeJute(texts: names)
        case .childrenWithStat(let names, let stat):
            writer.writeJute(texts: names)
            stat.encode(into: &writer)
        case .ephemerals(let paths): writer.writeJute(vector: paths)
        case .count(let count): writer.writeBigEndian(count)
        case .results(let results): writer.write(results: results)
        case .watchAdded: writer.writeBigEndian(Int32(0))
        case .identities(let identities): writer.writeJute(vector: identities)
        case .token(let token): writer.writeJute(optional: token)
        }
    }

    /// Decodes the reply to `operation`.
    public init(
        answering operation: OperationCode, from reader: inout ByteReader
    ) throws(DecodeFailure) {
        switch operation {
        case .create, .sync: self = .path(try ZnodePath(from: &reader))
        case .create2, .createContainer, .createTTL:
            self = .created(try ZnodePath(from: &reader), try ZnodeStat(from: &reader))
        case .exists, .setData, .setACL: self = .stat(try ZnodeStat(from: &reader))
        case .getData, .reconfig:
            self = .data(try reader.readJuteOptional(), try ZnodeStat(from: &reader))
        case .getACL: self = .access(try reader.readAccessList(), try ZnodeStat(from: &reader))
        case .getChildren: self = .children(try reader.readJuteTexts())
        case .getChildren2:
            self = .childrenWithStat(try reader.readJuteTexts(), try ZnodeStat(from: &reader))
        case .getEphemerals: self = .ephemerals(try reader.readPaths())
        case .getAllChildrenNumber: self = .count(try reader.readJuteInt())
        case .multi, .multiRead: self = .results(try reader.readResults())
        case .addWatch:
            _ = try reader.readJuteInt()
            self = .watchAdded
        case .whoAmI:
            self = .identities(
                try reader.readJuteVector(elementBytesMinimum: AccessIdentity.encodedBytesMinimum))
        case .sasl: self = .token(try reader.readJuteOptional())
        case .delete, .ping, .auth, .setWatches, .setWatches2, .checkWatches, .removeWatches,
            .closeSession, .check:
            self = .nothing
        }
    }
}

extension ByteWriter {
    mutating func writeJute(texts: some Collection<Bytes>) {
        writeBigEndian(Int32(texts.count))
        for text in texts { writeJute(text) }
    }
}
