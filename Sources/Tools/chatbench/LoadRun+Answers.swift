import Base
import ChatWire
import HTTPWire

/// Reads the responses to messages that the benchmark's clients have sent by HTTP `POST`. A message
/// is known by its number in the run.
extension LoadRun {
    /// Handles the responses that have arrived on `link`, the client's socket. It stops when the
    /// connection ends: `lost` closes the socket, and the client connects again later.
    mutating func readAnswers(
        _ connection: LoadConnection, _ link: LoadLink, at now: Instant
    ) throws(BenchFailure) {
        while connection.link === link {
            let found: AnswerScanner.Found?
            do throws(HTTPFailure) {
                found = try link.answers.next()
            } catch {
                return lost(connection)
            }
            guard let found else { return }
            guard !link.pendingNumbers.isEmpty else {
                throw .answer("a server sent a response without a request")
            }
            let number = link.pendingNumbers.removeFirst()
            switch found {
            case .acknowledged(let seq):
                acknowledged(number, seq: seq, on: connection, at: now)
            case .response(let response):
                try receiveWhole(response, to: number, on: connection, at: now)
                if !response.keepAlive { lost(connection) }
            }
        }
    }

    /// Decodes a response that the fast `AnswerScanner` has not recognized.
    private mutating func receiveWhole(
        _ response: HTTPResponse, to number: UInt64, on connection: LoadConnection,
        at now: Instant
    ) throws(BenchFailure) {
        let report: ErrorReport
        do throws(FrameFailure) {
            if 200...299 ~= response.status {
                let receipt = try SendReceipt(decoding: response.body)
                return acknowledged(number, seq: receipt.seq.rawValue, on: connection, at: now)
            }
            report = try ErrorReport(decoding: response.body)
        } catch {
            throw .answer("cannot decode a response with status \(response.status): \(error)")
        }
        try refused(number, report, on: connection, at: now)
    }
}
