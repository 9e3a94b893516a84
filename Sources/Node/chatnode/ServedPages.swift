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
    static let forOperators: [StaticPage] = pages(WebFiles.forOperators())

    // Debug builds do not compress, because unoptimised gzip would take most of a node's start.
    #if DEBUG
        private static let isCompressed = false
    #else
        private static let isCompressed = true
    #endif

    private static var openAPI: StaticPage {
        let document = OpenAPIDocument(OperationTable.calls, sections: ProtocolSections.ofCalls())
        return StaticPage(
            path: "/openapi.json", contentType: "application/json", body: document.encoded(),
            isCompressed: isCompressed)
    }

    private static func pages(_ files: [String: Bytes]) -> [StaticPage] {
        files.map {
            StaticPage(
                path: $0.key, contentType: contentType(of: $0.key), body: $0.value,
                isCompressed: isCompressed)
        }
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
