import AdminWire
import Base
import Testing

@Suite("JSON of shapes")
struct ShapeJSONTests {
    @Test("keeps its keys, their order, what may be missing, and the messages of errors")
    func recorded() throws {
        let lines = try ShapeSamples.all.flatMap { try Self.describe($0) }
        let recorded = recordedShapes.split(separator: "\n").map { String($0) }
        for (line, expected) in zip(lines, recorded) { #expect(line == expected) }
        #expect(lines.count == recorded.count)
    }

    /// The lines of `recordedShapes` for one sample.
    static func describe<Shape: AdminShape>(_ shape: Shape) throws -> [String] {
        #expect(try Shape.decode(shape.encoded()) == shape)
        let object = try #require(try JSONValue.parse(shape.encoded()).object)
        var (least, wrong) = (object, [String]())
        for key in object.members.compactMap(\.key.text) {
            if failure(Shape.self, .object(removing(key, from: object))) == nil {
                least = removing(key, from: least)
            }
            var changed = object
            changed.set(key, to: .number(0.5))
            if let failure = failure(Shape.self, .object(changed)) { wrong.append(failure) }
        }
        return [
            "\(Shape.self), \(failure(Shape.self, .null) ?? "")",
            "  writes \(shape.encoded().text ?? "")",
            "  needs \(least.members.compactMap(\.key.text).joined(separator: " "))",
            "  then writes \(try Shape(from: .object(least)).encoded().text ?? "")",
            "  checks \(wrong.joined(separator: "; "))",
        ]
    }

    private static func failure<Shape: AdminShape>(
        _ type: Shape.Type, _ value: JSONValue
    ) -> String? {
        do throws(AdminFailure) {
            _ = try Shape(from: value)
            return nil
        } catch {
            guard case .invalidField(let name, let expected) = error else { return "\(error)" }
            return "\(name): \(expected)"
        }
    }

    private static func removing(_ key: String, from object: JSONObject) -> JSONObject {
        var rest = JSONObject()
        for member in object.members {
            if let name = member.key.text, name != key { rest.set(name, to: member.value) }
        }
        return rest
    }
}
