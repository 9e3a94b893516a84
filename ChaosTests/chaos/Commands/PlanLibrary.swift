import Base
import Configuration
import FaultTesting
import Glibc
import SystemIO

/// The plans that come with `chaos`: in the source tree, or where a package has installed them.
struct PlanLibrary {
    private let folder: Folder?

    init(besides program: Folder) {
        let paths = ["../share/rookery/plans", "../../../ChaosTests/Plans"]
        folder = paths.map { Folder(program.path(of: $0)) }.first { access($0.path, R_OK) == 0 }
    }

    func names() throws(ChaosFailure) -> [String] {
        let files = try system { () throws(SystemCallFailure) in try folder?.names() ?? [] }
        return files.filter { Self.name(of: $0) != $0 }.map(Self.name).sorted()
    }

    /// Loads a plan by its name or by the path of its file.
    func plan(_ name: String) throws(PlanFailure) -> FaultPlan {
        let path = try path(of: name)
        return try FaultPlan(name: Self.name(of: path), at: path, file: name)
    }

    private func path(of name: String) throws(PlanFailure) -> String {
        if name.contains("/") || Self.name(of: name) != name { return name }
        let paths = [".json5", ".json"].compactMap { folder?.path(of: name + $0) }
        if let path = paths.first(where: { access($0, R_OK) == 0 }) { return path }
        throw PlanFailure(file: name, [.init(line: nil, "there is no such plan; see chaos --list")])
    }

    private static func name(of path: String) -> String {
        let file = path.split(separator: "/").last ?? ""
        let ending = [".json5", ".json"].first(where: file.hasSuffix) ?? ""
        return String(file.dropLast(ending.count))
    }
}
