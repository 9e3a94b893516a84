import Base
import ChatSchema
import ClientOperations
import Gateway
import Manual
import SystemIO
import WebClient

/// The files of `WebClient` and `Manual` and the OpenAPI description, compressed and with their
/// content types.
enum ServedPages {
    /// Bundles and compresses the files on a thread, while the starting node reads its write-ahead
    /// log.
    final class Preparation: ThreadBody {
        func run() { _ = ServedPages.forClients }
    }

    static let forClients: [StaticPage] =
        pages(WebFiles.forClients()) + pages(ManualPages().files) + [openAPI]
    /// The admin port sends no compressed files.
    static let forOperators: [StaticPage] = WebFiles.forOperators().map {
        StaticPage(path: $0.key, contentType: contentType(of: $0.key), body: $0.value)
    }

    private static let gzip: Gzip = {
        do throws(SystemCallFailure) {
            return try Gzip()
        } catch { unreachable("StartFiles has loaded zlib, but now: \(error)") }
    }()

    private static var openAPI: StaticPage {
        let document = OpenAPIDocument(OperationTable.calls, sections: ProtocolSections.ofCalls())
        return page("/openapi.json", type: "application/json", body: document.encoded())
    }

    private static func pages(_ files: [String: Bytes]) -> [StaticPage] {
        files.map { page($0.key, type: contentType(of: $0.key), body: $0.value) }
    }

    private static func page(_ path: String, type: String, body: Bytes) -> StaticPage {
        StaticPage(path: path, contentType: type, body: body, compressedBody: gzip.compress(body))
    }

    private static func contentType(of path: String) -> String {
        switch path.split(separator: ".").last {
        case "svg": "image/svg+xml"
        case "png": "image/png"
        case "json": "application/manifest+json"
        case "css": "text/css; charset=utf-8"
        case "js": "text/javascript; charset=utf-8"
        case "md": "text/plain; charset=utf-8"
        default: "text/html; charset=utf-8"
        }
    }
}
