public import Base
import Glibc

/// A node's data directory or the folder of a backup, whose files are known by their names alone.
///
/// One directory of ext4 takes only about five million attachment parts. So from format 6 on, new
/// parts go into 64 subdirectories of `attachments`. The number of a part's flush, modulo 64, picks
/// the subdirectory, so a flush must sync only one more directory. Existing files are never moved
/// there, so there is no migration that a crash could interrupt.
///
/// A part at the top level takes precedence. Earlier releases have left their parts there, and an
/// operator puts the replacement of a damaged one there.
public struct DataFolder: Sendable {
    /// Where new parts go. Existing ones are found in both places.
    public enum Layout: Sendable {
        case flat
        case nested

        public init(_ format: ClusterFormat) { self = format.has(.nestedParts) ? .nested : .flat }
    }

    public static let partsName = "attachments"
    private static let subfoldersCount: UInt64 = 64

    public let top: Folder
    public var layout: Layout

    public init(_ top: Folder, layout: Layout = .flat) { (self.top, self.layout) = (top, layout) }

    /// The directory that has the file, or else the one that would get it.
    public func folder(of name: String) -> Folder {
        guard let nested = subfolder(of: name), !top.has(name) else { return top }
        return layout == .nested || nested.has(name) ? nested : top
    }

    public func path(of name: String) -> String { folder(of: name).path(of: name) }

    /// Returns `folder(of:)`, which it creates durably if that is missing.
    public func createFolder(for name: String) throws(SystemCallFailure) -> Folder {
        let folder = folder(of: name)
        if folder != top { try folder.create() }
        return folder
    }

    /// Renames a file, and returns the directories that have changed.
    public func rename(_ name: String, to other: String) throws(SystemCallFailure) -> [Folder] {
        let (source, target) = (folder(of: name), try createFolder(for: other))
        guard Glibc.rename(source.path(of: name), target.path(of: other)) == 0 else {
            throw .last("rename", source.path(of: name))
        }
        return [source, target]
    }

    /// Removes the file from both places, and returns the directories that have changed.
    @discardableResult
    public func remove(_ name: String) throws(SystemCallFailure) -> [Folder] {
        var changed: [Folder] = []
        for case let folder? in [subfolder(of: name), top] where try folder.remove(name) {
            changed.append(folder)
        }
        return changed
    }

    /// The names at the top level except `partsName`, and those of the nested parts. They are
    /// ordered by their bytes, and a part that is in both places appears twice.
    public func names() throws(SystemCallFailure) -> [String] {
        var names = try top.names().filter { $0 != Self.partsName }
        for folder in subfolders {
            names += try folder.names().filter { subfolder(of: $0) == folder }
        }
        return names.sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
    }

    /// The existing subdirectories for attachment parts, and their parent.
    public var subfolders: [Folder] {
        let parent = Folder(top.path(of: Self.partsName))
        guard parent.exists else { return [] }
        return (0..<Self.subfoldersCount).map(subfolder(ofFlush:)).filter(\.exists) + [parent]
    }

    /// Nil unless the name is that of an attachment part, which may still be being written. Such a
    /// name begins with "attachment-GROUP-FLUSH-".
    private func subfolder(of name: String) -> Folder? {
        guard name.hasPrefix(AttachmentPart.namePrefix) else { return nil }
        let words = name.utf8.split(separator: UInt8(ascii: "-"), maxSplits: 3)
        return words.count == 4 ? UInt64(Substring(words[2])).map(subfolder(ofFlush:)) : nil
    }

    private func subfolder(ofFlush flush: UInt64) -> Folder {
        Folder(top.path(of: "\(Self.partsName)/\(flush % Self.subfoldersCount)"))
    }
}

extension Folder {
    fileprivate func has(_ name: String) -> Bool { access(path(of: name), F_OK) == 0 }
}
