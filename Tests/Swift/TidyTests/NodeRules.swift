/// Rules on how the node is wired.
enum NodeRules {
    /// Routes of `AdminRoutes` that no operation serves.
    static func unservedRoutes(in files: [SourceFile]) -> [Finding] {
        let served = Set(
            files.filter { $0.folder == "Sources/Node/ClusterNode/Admin" }.flatMap(\.code)
                .compactMap {
                    $0.firstMatch(of: /let route = AdminRoutes\.(\w+)/)?.1
                })
        return files.filter { $0.name == "AdminRoutes.swift" }.flatMap { file in
            file.code.enumerated().compactMap { index, line in
                guard let name = line.firstMatch(of: /static let (\w+)/)?.1, !served.contains(name)
                else { return nil }
                return Finding(
                    path: file.path, line: index + 1,
                    rule: "no operation in ClusterNode/Admin serves \(name)")
            }
        }
    }
}
