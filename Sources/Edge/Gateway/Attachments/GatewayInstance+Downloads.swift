import Base
import ChatWire
import ClientOperations
import ClusterRequests
import HTTPWire
import MessageWire

// Downloads. An attachment is read one part at a time, and only as fast as the client takes it: the
// next part is asked for only when the socket has room. `exchanges` has the HTTP state of each
// connection, and an *exchange* is one request with its response. `download.head` has the
// response's status and headers until they are sent, and `download.rest` is the range of bytes
// still to send.
extension GatewayInstance {
    mutating func begin(_ download: Download, for context: RequestContext) {
        var download = download
        if let conditions = exchanges[context.connection]?.conditions { download.apply(conditions) }
        if let origin = exchanges[context.connection]?.origin, var head = download.head {
            PageOrigins.allow(origin, in: &head.headers)
            download.head = head
        }
        guard download.rest.isEmpty || exchanges[context.connection]?.wantsOnlyHead == true else {
            return ask(download.nextQuestion, .download(download, context))
        }
        guard case .exchange(let exchange) = context.form, let head = download.head else { return }
        let bodyBytes = download.rest.isEmpty ? nil : download.rest.count
        answer(exchange, with: head, bodyBytes: bodyBytes, on: context.connection)
        continueRequests(context.connection)
    }

    mutating func partFound(
        _ answer: ClusterResponse, for download: Download, _ context: RequestContext
    ) {
        let connection = context.connection
        guard exchanges.contains(connection) else { return }
        // The part is only in the S3 bucket, so this node reads it from there.
        if case .page(.attachment(.cold(let range))) = answer {
            return ask(.coldBytes(range), .download(download, context))
        }
        guard case .page(.attachment(.bytes(let bytes))) = answer,
            (1...download.rest.count).contains(bytes.count)
        else {
            // Once the head is sent, closing early is the only way to report a failure. The client
            // can continue with `Range`.
            if download.head == nil { return close(connection) }
            return finish(context, .refused(ErrorReport(answer)))
        }
        var download = download
        if let head = download.head.take() {
            let isLast = exchanges[connection]?.keepsAlive != true
            var writer = ByteWriter(reserving: 512)
            completed(head, isLast: isLast, on: connection)
                .encodeHead(bodyBytes: download.rest.count, into: &writer)
            send(writer.take(), to: connection)
            traffic.responded(
                head.status, on: exchanges[connection]?.route ?? GatewayTraffic.otherRoute)
        }
        send(bytes, to: connection)
        download.rest = download.rest.dropFirst(bytes.count)
        guard download.rest.isEmpty else {
            download.sentAt = now.monotonic
            waitingDownloads[connection] = (download, context)
            return continueDownload(on: connection)
        }
        let staysOpen = exchanges[connection]?.keepsAlive == true && !availability.refusesAll
        guard staysOpen, case .exchange(let exchange) = context.form else {
            return close(connection)
        }
        _ = exchanges[connection]?.finish(exchange, at: now.monotonic)
        continueRequests(connection)
    }

    /// Asks for the next attachment part if the socket has room. Otherwise the download waits, and
    /// this is called again when the shell reports a change of the socket's backlog, the bytes that
    /// it has not sent yet.
    mutating func continueDownload(on connection: ConnectionID) {
        guard connections[connection]?.backlog.reported ?? 0 < AttachmentPart.bytesMaximum,
            case (var download, let context)? = waitingDownloads.removeValue(forKey: connection)
        else { return }
        download.resume(at: now.monotonic)
        ask(download.nextQuestion, .download(download, context))
    }
}
