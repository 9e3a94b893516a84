import Base
public import LogStorage
public import SystemIO

/// Decides what becomes of the bulk lane's directives when the disk has no space for them.
///
/// The bulk lane is the thread that writes the large files, such as snapshots and history files. A
/// token is a marker among the directives: the lane reports it when all before it are done.
///
/// The writing of a file can be given up, because the component that wrote it is told and begins
/// again. A removal cannot: the node has already forgotten the file, which may contain deleted
/// texts. Yet a file system that copies on write can refuse even a removal. So the backlog keeps
/// all other directives until they succeed: removals, renames of old files, syncs of the directory,
/// and later tokens.
///
/// - A token is completed only when all kept directives before it are done.
/// - No file is written while a directive is kept. So a late removal never hits a newer file of the
///   same name. Nor is a snapshot written before an outdated history file is removed, which the
///   next start could otherwise take for part of that snapshot.
/// - Removals overtake what is kept, since they may free the space that it needs.
public struct DiskBacklog {
    /// Carries out one directive.
    public typealias Attempt = (StorageDirective) throws(SystemCallFailure) -> Void

    private var kept: [StorageDirective] = []
    /// The target names of the kept renames. A removal of such a name must not overtake its rename.
    private var newNames = Set<FileName>()

    public init() {}

    public var isEmpty: Bool { kept.isEmpty }

    /// Carries out directives that belong together.
    ///
    /// - Returns: their token, if the writing of a file was given up.
    /// - Throws: each failure but a lack of space.
    public mutating func perform(
        _ directives: [StorageDirective], by attempt: Attempt
    ) throws(SystemCallFailure) -> StorageToken? {
        var isGivenUp = false
        for directive in directives {
            if directive.writesFile {
                if !isGivenUp, isEmpty, try Self.fits(directive, attempt) { continue }
                isGivenUp = true
            } else if isGivenUp, case .complete(let token) = directive {
                return token
            } else {
                try performOrKeep(directive, by: attempt)
            }
        }
        invariant(!isGivenUp, "a file was written without a token")
        return nil
    }

    /// Tries the kept directives again.
    public mutating func retry(by attempt: Attempt) throws(SystemCallFailure) {
        let directives = kept
        self = DiskBacklog()
        for directive in directives { try performOrKeep(directive, by: attempt) }
    }

    private mutating func performOrKeep(
        _ directive: StorageDirective, by attempt: Attempt
    ) throws(SystemCallFailure) {
        var isDue = isEmpty
        if case .remove(let name) = directive { isDue = !newNames.contains(name) }
        if isDue, try Self.fits(directive, attempt) { return }
        if case .rename(_, let name) = directive { newNames.insert(name) }
        if kept.last != directive { kept.append(directive) }
    }

    /// Returns false if the disk had no space.
    private static func fits(
        _ directive: StorageDirective, _ attempt: Attempt
    ) throws(SystemCallFailure) -> Bool {
        do throws(SystemCallFailure) {
            try attempt(directive)
            return true
        } catch {
            guard error.isOutOfSpace else { throw error }
            return false
        }
    }
}

extension StorageDirective {
    /// Whether it is a step in the writing of a new file. The last step gives the file its name.
    fileprivate var writesFile: Bool {
        switch self {
        case .create, .write, .synchronize: true
        case .rename(let name, _): name.text.hasSuffix(".unfinished")
        case .remove, .synchronizeDirectory, .complete: false
        }
    }
}
