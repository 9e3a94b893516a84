import AdminWire
import Base
import HTTPWire

extension HTTPResponse {
    /// The answer of an admin port. Nil unless its status is 200.
    func shape<Shape: AdminShape>(_ type: Shape.Type) throws(ChaosFailure) -> Shape? {
        status == 200 ? try decodeAnswer(body) : nil
    }
}

extension Command.Result {
    /// What `clusterctl --json` printed. Nil if it failed.
    func shape<Shape: AdminShape>(_ type: Shape.Type) throws(ChaosFailure) -> Shape? {
        isSuccess ? try decodeAnswer(output) : nil
    }
}

private func decodeAnswer<Shape: AdminShape>(_ bytes: Bytes) throws(ChaosFailure) -> Shape {
    do throws(AdminFailure) {
        return try Shape.decode(bytes)
    } catch {
        throw .answered("malformed \(Shape.self): \(error)")
    }
}

extension PlanRun {
    /// What `clusterctl problems` lists; nothing if no node answers. It waits, and runs the event
    /// loop meanwhile.
    func problems() throws(ChaosFailure) -> [Problem] {
        let output = try clusterctl(["problems", "--json"]).output
        do throws(AdminFailure) {
            return output.isEmpty ? [] : try Problem.decodeList(output)
        } catch {
            throw .answered("malformed problems: \(error)")
        }
    }
}

extension [Problem] {
    func has(_ code: ProblemCode) -> Bool { contains { $0.code == code.rawValue } }
}
