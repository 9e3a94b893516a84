/// The two buffers through which OpenSSL takes and gives encrypted bytes, for all sessions of one
/// thread. Such buffers never shrink, so a pair for each session would soon take 20 kB a socket.
///
/// A session borrows the buffers only during one call, and leaves them empty.
final class TLSBuffers {
    struct Pair {
        let incoming: OpaquePointer
        let outgoing: OpaquePointer
        fileprivate let free: @convention(c) (OpenSSL.Object) -> Int32
    }

    /// Nil until the first use: most programs never load OpenSSL.
    private var made: Pair?

    deinit {
        guard let made else { return }
        _ = made.free(made.incoming)
        _ = made.free(made.outgoing)
    }

    func pair(of library: OpenSSL) throws(TLSFailure) -> Pair {
        if let made { return made }
        guard let incoming = library.newBuffer(library.memoryMethod()) else {
            throw library.takeFailure()
        }
        guard let outgoing = library.newBuffer(library.memoryMethod()) else {
            _ = library.freeBuffer(incoming)
            throw library.takeFailure()
        }
        let pair = Pair(incoming: incoming, outgoing: outgoing, free: library.freeBuffer)
        made = pair
        return pair
    }
}
