import Configuration
import Glibc
public import SystemIO

/// Finds plans for both suites: those that come with Rookery by name, and others by their path.
public struct PlanLibrary: Sendable {
    private static let endings: [String] = [".json5", ".json"]
    /// `chaos` has these runs built in. They are not plans.
    private static let fixedRuns: [String] = ["kills", "ring", "rolling"]

    /// The folder of the plans that come with Rookery; nil if this installation has none.
    public let folder: Folder?

    /// Takes the folder that the scripts name, or else the one that belongs to this program.
    ///
    /// The simulator prefers the checkout around the working directory. `chaos` does not look
    /// there, because its plans can run commands.
    public init(for suite: FaultSuite) throws(PlanFailure) {
        var paths: [String] = getenv("ROOKERY_PLANS").map { [String(cString: $0)] } ?? []
        if suite == .simulate {
            paths += (0..<8).map { String(repeating: "../", count: $0) + "ChaosTests/Plans" }
        }
        do throws(SystemCallFailure) {
            let own: Folder = try Folder.ofThisProgram()
            paths += ["../share/rookery/plans", "../../../ChaosTests/Plans"].map(own.path(of:))
        } catch {
            throw PlanFailure(file: suite.rawValue, [.init(line: nil, "\(error)")])
        }
        folder = paths.first { access($0, R_OK) == 0 }.map(Folder.init)
    }

    public init(folder: Folder) { self.folder = folder }

    /// The names of the plans that come with Rookery, sorted.
    public func names() throws(PlanFailure) -> [String] {
        guard let folder else { return [] }
        do throws(SystemCallFailure) {
            return try folder.names().filter { Self.name(of: $0) != $0 }.map(Self.name).sorted()
        } catch {
            throw PlanFailure(file: folder.path, [.init(line: nil, "\(error)")])
        }
    }

    /// Loads a plan by its name or by the path of its file.
    ///
    /// - Parameter shape: replaces the plan's own cluster.
    public func plan(_ name: String, on shape: ClusterShape? = nil) throws(PlanFailure) -> FaultPlan
    {
        let path: String = try path(of: name)
        return try FaultPlan(name: Self.name(of: path), at: path, file: name, on: shape)
    }

    /// The path of a configuration file. As with `scripts/cluster`, the name of a file in
    /// `cluster-configs` will do.
    public func configuration(named name: String) -> String {
        let own: String = PathResolver.current.resolve(name)
        let samples: [String] = [name, name + ".json5"].compactMap {
            pathInCheckout("cluster-configs/" + $0)
        }
        return ([name, own] + samples).first(where: Self.isFile) ?? name
    }

    /// The path of a file or folder of the checkout that has these plans.
    private func pathInCheckout(_ path: String) -> String? { folder?.path(of: "../../" + path) }

    private func path(of name: String) throws(PlanFailure) -> String {
        let own: String = PathResolver.current.resolve(name)
        if name.contains("/") || Self.name(of: name) != name {
            // Also try the path relative to the root of the checkout, so that a command with such a
            // path works in any folder.
            let paths: [String?] = [name, own, pathInCheckout(name)]
            return paths.compactMap(\.self).first(where: Self.isFile) ?? name
        }
        let known: [String] = Self.endings.compactMap { folder?.path(of: name + $0) }
        if let path = (known + Self.endings.map { own + $0 } + [own]).first(where: Self.isFile) {
            return path
        }
        throw PlanFailure(file: name, [.init(line: nil, try complaint(about: name))])
    }

    private func complaint(about name: String) throws(PlanFailure) -> String {
        if Self.fixedRuns.contains(name) {
            return "this is no plan but a fixed run, whose name comes first: "
                + "\(FaultSuite.chaos.command) \(name)"
        }
        let guess: String? = NearestWord.guess(name, among: try names())
        return "there is no such plan"
            + (guess.map { " (did you mean \"\($0)\"?)" } ?? "; --list names all plans")
    }

    /// Whether `path` exists and is not a folder. A pipe counts as a file.
    private static func isFile(_ path: String) -> Bool {
        access(path, F_OK) == 0 && access(path + "/", F_OK) != 0
    }

    private static func name(of path: String) -> String {
        let file: Substring = path.split(separator: "/").last ?? ""
        return String(file.dropLast(endings.first(where: file.hasSuffix)?.count ?? 0))
    }
}
