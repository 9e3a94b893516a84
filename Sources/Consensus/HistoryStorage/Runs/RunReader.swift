import Base

/// Finds entries in the history files (runs) of a group. A file has the entries in blocks of
/// chunks, and a directory of two levels: a table of pages, each of which lists some blocks. The
/// reader caches the tables and pages that it has read.
///
/// A quiet chat has entries in few of the files, so trying them all would be slow. Instead, the
/// chat's state names the last flush with its entries, and its first block in each file names the
/// previous such flush. The reader follows that chain, newest first, and reads one block. A missing
/// or damaged file breaks the chain, and the reader then tries each older file.
struct RunReader: Sendable {
    enum Failure: Error, Sendable {
        /// No history file covers the flush.
        case hole
        case damage(RunDamage)
    }

    private struct Directory: Sendable {
        let file: RunFile
        let table: [PagePlace]
    }

    private struct PageKey: Hashable, Sendable {
        let run: RunName
        let offset: Int
    }

    private var directories: AgingCache<RunName, Directory>
    private var pages: AgingCache<PageKey, [BlockPlace]>
    var cacheHits: UInt64 = 0
    var cacheMisses: UInt64 = 0

    init(cacheBytes: Int) {
        directories = AgingCache(bytesMaximum: cacheBytes / 2)
        pages = AgingCache(bytesMaximum: cacheBytes / 2)
    }

    /// The chunks of the block that has the entry.
    ///
    /// - Parameter runs: the group's history files. The first one that covers a flush is read.
    /// - Parameter last: the entry that the same request found last, with one of the flushes in its
    ///   file. This function updates it. If an earlier entry of that chat is wanted next, the
    ///   search begins at that file and skips the newer ones.
    mutating func chunks(
        at place: FlushedPlace, after last: inout FlushedPlace?, in runs: [Run], cluster: UInt64,
        from files: some RunFiles
    ) throws(Failure) -> [EntryChunk] {
        var flush = place.flush
        if let last, last.chat == place.chat, place.seq <= last.seq {
            flush = min(flush, last.flush)
        }
        var failure = Failure.hole
        while let run = runs.first(where: { $0.name.flushes.contains(flush) }) {
            do throws(RunDamage) {
                let directory = try directory(of: run, cluster: cluster, from: files)
                guard let block = try block(at: place, in: directory, from: files) else {
                    throw directory.file.damage("it lacks \(place.chat):\(place.seq)")
                }
                if block.first <= place.seq {
                    last = FlushedPlace(chat: place.chat, seq: place.seq, flush: flush)
                    return try directory.file.chunks(
                        of: block, in: try directory.file.read(block.range, from: files))
                }
                guard block.previousFlush < run.name.first else {
                    throw directory.file.damage("\(place.chat) continues in the same run")
                }
                flush = block.previousFlush
            } catch {
                failure = .damage(error)
                break
            }
        }
        let older = runs.filter { $0.name.last.number < flush }
        guard let found = search(older, for: place, cluster: cluster, from: files) else {
            throw failure
        }
        return found
    }

    /// Tries each of the files, the newest first.
    private mutating func search(
        _ runs: [Run], for place: FlushedPlace, cluster: UInt64, from files: some RunFiles
    ) -> [EntryChunk]? {
        for run in runs.reversed() {
            do throws(RunDamage) {
                let directory = try directory(of: run, cluster: cluster, from: files)
                guard let block = try block(at: place, in: directory, from: files),
                    block.first <= place.seq
                else { continue }
                return try directory.file.chunks(
                    of: block, in: try directory.file.read(block.range, from: files))
            } catch {
                // Skip this file. The caller reports the file that broke the chain, and a scrub
                // finds this one.
                continue
            }
        }
        return nil
    }

    /// The chat's first block that ends after the entry.
    private mutating func block(
        at place: FlushedPlace, in directory: Directory, from files: some RunFiles
    ) throws(RunDamage) -> BlockPlace? {
        let (table, key) = (directory.table, (place.chat, place.seq))
        let page = table.indices.lowerBound { (table[$0].chat, table[$0].end) <= key }
        if page < table.count {
            let blocks = try blocks(of: table[page], in: directory.file, from: files)
            let row = blocks.indices.lowerBound { (blocks[$0].chat, blocks[$0].end) <= key }
            if row < blocks.count, blocks[row].chat == place.chat { return blocks[row] }
        }
        return nil
    }

    private mutating func directory(
        of run: Run, cluster: UInt64, from files: some RunFiles
    ) throws(RunDamage) -> Directory {
        if let known = directories.use(run.name) { return known }
        let file = RunFile(run, cluster: cluster)
        let directory = Directory(file: file, table: try file.table(from: files))
        directories.insert(
            directory, for: run.name, bytes: directory.table.count * MemoryLayout<PagePlace>.stride)
        return directory
    }

    private mutating func blocks(
        of page: PagePlace, in file: RunFile, from files: some RunFiles
    ) throws(RunDamage) -> [BlockPlace] {
        let key = PageKey(run: file.run.name, offset: page.range.lowerBound)
        if let known = pages.use(key) {
            cacheHits += 1
            return known
        }
        cacheMisses += 1
        let blocks = try file.blocks(of: page, in: try file.read(page.range, from: files))
        pages.insert(blocks, for: key, bytes: blocks.capacity * MemoryLayout<BlockPlace>.stride)
        return blocks
    }
}
