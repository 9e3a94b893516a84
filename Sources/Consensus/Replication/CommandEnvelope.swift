public import Base

/// The payload of a command's log entry: the time that the leader gave it (log time), then the
/// command.
public enum CommandEnvelope {
    static func wrap(_ command: Bytes, at time: WallTime) -> Bytes {
        var writer = ByteWriter(reserving: 8 + command.count)
        writer.write(time.milliseconds)
        writer.writeRaw(command)
        return writer.take()
    }

    /// Wraps several commands in one buffer, which their entries share.
    static func wrap(_ commands: [QueuedRequest], at time: WallTime, into payloads: inout [Bytes]) {
        var writer = ByteWriter()
        writer.write(atMost: commands.reduce(0) { $0 + 8 + $1.payload.count }) { pen in
            for command in commands {
                pen.writeLittleEndian(time.milliseconds)
                command.payload.withUnsafeBytes { pen.write($0) }
            }
        }
        var start = 0
        for command in commands {
            let end = start + 8 + command.payload.count
            payloads.append(writer.written(start..<end))
            start = end
        }
    }

    /// - Throws: if the payload is shorter than the 8 bytes of the time.
    @inline(__always) public static func unwrap(
        _ payload: Bytes
    ) throws(DecodeFailure) -> (time: WallTime, command: Bytes) {
        guard payload.count >= 8 else {
            throw .truncated(offset: 0, needed: 8, left: payload.count)
        }
        let time = payload.withUnsafeBytes { Int64(littleEndian: $0.loadUnaligned(as: Int64.self)) }
        return (WallTime(milliseconds: time), payload.slice(8..<payload.count))
    }
}
