import Base
import ChatTypes
import ChatWire
import Testing

struct AppDataLimitTests {
    @Test(
        "data is refused if a number would be rounded, or if it is too deep",
        arguments: [
            (#"{"id":9223372036854775807,"low":-9223372036854775808,"price":19.99}"#, true),
            (#"{"id":9223372036854775808}"#, false),
            (#"{"ids":[1,{"low":-1180591620717411303425}]}"#, false),
            (#"{"deep":[[[[[[[[[[[[[[[1]]]]]]]]]]]]]]]}"#, true),
            (#"{"deep":[[[[[[[[[[[[[[[[1]]]]]]]]]]]]]]]]}"#, false),
        ])
    func limits(json: String, isTaken: Bool) throws {
        let data = AppData(try #require(try JSONValue.parse(Bytes(json)).object))
        do throws(ErrorReport) {
            try data.checkLimits()
            #expect(isTaken)
        } catch {
            #expect(!isTaken && error.code == .invalidField && error.field == "data")
        }
    }
}
