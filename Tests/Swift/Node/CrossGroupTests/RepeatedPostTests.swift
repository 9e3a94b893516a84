import Base
import ClusterRequests
import CrossGroup
import MessageWire
import Testing

@Suite("The answer to a message that the router has sent twice")
struct RepeatedPostTests {
    private func excused(_ refusal: MessageRefusal) -> ClusterResponse {
        var response = ClusterResponse.message(.refused(refusal))
        response.excuseRepeat(at: WallTime(milliseconds: 0), after: .seconds(1))
        return response
    }

    @Test func `a sender who is no member any more may have stored it`() {
        #expect(excused(.notFound) == .failed(.timeout))
    }

    /// The clocks may jump ahead between the first attempt and the router's retry. The retry is
    /// then refused as expired, although the message is stored.
    @Test func `an id that has expired since may have been stored`() {
        #expect(excused(.clientIDExpired(time: WallTime(milliseconds: 0))) == .failed(.timeout))
    }

    @Test func `a refusal that follows the search for its id holds`() {
        #expect(excused(.tooLong) == .message(.refused(.tooLong)))
    }
}
