import Base
import ChatWire
import Gateway
import HTTPWire
import Testing

@Suite("An unknown call")
struct UnknownCallTests {
    @Test(arguments: [
        ([], ""), (["/docs", "/openapi.json"], "; for all calls, see /docs or /openapi.json"),
    ])
    func `names the pages that list the calls, if they are served`(paths: [String], advice: String)
        throws
    {
        var rig = Rig()
        rig.gateway.serve(paths.map { StaticPage(path: $0, contentType: "text/html", body: "<p>") })
        let client = rig.connect()
        try rig.request(.post, "/v1/login", on: client)
        let response = try #require(try rig.response(on: client))
        var reports = [try ErrorReport(decoding: response.body)]
        let socket = try rig.session(Rig.user(0))
        rig.text(#"{"op":"call","id":2,"method":"POST","path":"/v1/login"}"#, on: socket)
        for case .error(_, let report) in try rig.frames(on: socket) { reports.append(report) }
        let expected = ErrorReport(.unknownOperation, "unknown operation: POST /v1/login" + advice)
        #expect(response.status == 404 && reports == [expected, expected])
    }
}
