import Base
import Testing

/// Collects what this program writes for samples, to compare it with a file of the corpus.
struct FormatRecording {
    private var values: [(name: String, bytes: Bytes)] = []
    /// Those that need samples. The tags of format 3 begin at 96.
    var tags: ClosedRange<UInt8> = 0...95

    /// Adds `bytes` under `name`, or under `name.2` and so on if the name is taken.
    mutating func add(_ name: String, _ bytes: Bytes) {
        var (free, number) = (name, 1)
        while values.contains(where: { $0.name == free }) {
            number += 1
            free = "\(name).\(number)"
        }
        values.append((free, bytes))
    }

    /// Adds samples of an enumeration, named after their tags. Fails if the decoder knows a tag
    /// that no sample has.
    ///
    /// - Parameter other: tags whose samples are in the file of another format.
    mutating func add<Value: ByteCodable & Equatable>(
        cases kind: String, tagOffset: Int = 0, except other: Set<UInt8> = [], _ samples: [Value]
    ) throws {
        var sampled = other
        for sample in samples {
            let bytes = sample.encoded()
            #expect(try Value(decoding: bytes) == sample, "\(kind)")
            sampled.insert(bytes[tagOffset])
            add("\(kind).\(bytes[tagOffset])", bytes)
        }
        let missing = tags.filter {
            !sampled.contains($0) && Self.knows(Value.self, tag: $0, at: tagOffset)
        }
        #expect(missing.isEmpty, "each tag of \(kind) needs a sample")
    }

    /// Adds a snapshot, which must restore to the same state.
    mutating func add<Machine: ReplicatedMachine>(
        snapshot name: String, of machine: Machine, in group: ReplicaGroupID
    ) throws {
        let bytes = machine.snapshot.encode()
        #expect(try Machine(group: group, restoring: bytes).snapshot.encode() == bytes, "\(name)")
        add("snapshot.\(name)", bytes)
    }

    func compare(with file: String, of format: ClusterFormat) throws {
        let corpus = try FormatCorpus(format, file: file)
        if format == .newest, FormatCorpus.isRewriting { return try corpus.write(values) }
        for (name, bytes) in values { #expect(corpus.values[name] == bytes, "\(name)") }
        #expect(Set(corpus.values.keys).subtracting(values.map(\.name)).isEmpty)
    }

    /// After a known tag, the decoder is done or asks for more bytes.
    private static func knows<Value: ByteCodable>(
        _ type: Value.Type, tag: UInt8, at offset: Int
    ) -> Bool {
        do throws(DecodeFailure) {
            _ = try Value(decoding: Bytes([UInt8](repeating: 0, count: offset) + [tag]))
            return true
        } catch {
            return if case .invalid = error { false } else { true }
        }
    }
}

/// Values for samples. They all differ, so that swapped fields change the bytes.
enum FormatValues {
    static let anna = UserID(1)
    static let ben = UserID(2)
    static let cleo = UserID(3)
    static let chat = ChatID(4)
    static let otherChat = ChatID(5)
    static let device = DeviceID(6)
    static let seq = SequenceNumber(7)
    static let laterSeq = SequenceNumber(8)
    static let index = LogIndex(9)
    static let time = WallTime(milliseconds: 1_700_000_000_000)
    static let laterTime = WallTime(milliseconds: 1_700_000_600_000)

    /// Returns `value` after `change`, for fields that no initializer takes.
    static func with<Value>(_ value: Value, _ change: (inout Value) -> Void) -> Value {
        var value = value
        change(&value)
        return value
    }
}
