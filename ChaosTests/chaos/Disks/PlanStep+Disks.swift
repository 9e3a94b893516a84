import FaultTesting

extension PlanStep {
    /// What is wrong with `files`.
    ///
    /// - Parameter onlyHistory: whether the step may affect only history files and attachment
    ///   parts.
    func diskProblems(onlyHistory: Bool) -> [PlanFailure.Problem] {
        var texts: [String] = []
        if let files, onlyHistory, !["history-", "attachment-"].contains(where: files.hasPrefix) {
            texts.append("\"files\" that begin with \"history-\" or \"attachment-\"")
        } else if let files, files.utf8.count > DiskRule.filesBytesMaximum || files.contains("/") {
            texts.append(
                "the beginning of a name in \"files\", such as \"wal-\":"
                    + " at most \(DiskRule.filesBytesMaximum) bytes, and no slash")
        }
        return texts.map { PlanFailure.Problem(line: line, "\"\(kind)\" needs \($0)") }
    }
}
