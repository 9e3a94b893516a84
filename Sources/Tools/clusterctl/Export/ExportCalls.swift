import AdminWire
import Base
import HTTPWire
import SystemIO

/// Reads the data of one user through the admin ports, for `clusterctl user export`.
struct ExportCalls {
    enum Entries {
        case page(EntriesPage)
        /// These entries follow the cursor, and cannot be read.
        case unreadable(ChatID, ClosedRange<UInt64>)
    }

    enum Content {
        case bytes(Bytes)
        /// It does not exist, or the user cannot see it.
        case missing
        case unreadable(reason: String)
    }

    /// How long a call is retried while nodes are down or a group has no leader.
    private static let retryMaximum = Duration.seconds(15)
    /// The shorter limit for further files, once something has stayed unreadable for
    /// `retryMaximum`.
    private static let retryAfterLoss = Duration.seconds(2)
    /// The longest step of the search for the end of an unreadable range. A step can jump over
    /// readable entries, which then count as unreadable, but never over this many in a row.
    private static let strideMaximum: UInt64 = 256
    /// The search gives up after this many unreadable entries in a row.
    private static let lostEntriesMaximum: UInt64 = 1 << 27

    let user: UserID
    private let endpoints: AdminEndpoints
    /// The index of the node that answered last.
    private var current = 0
    /// Whether an entry or a file has stayed unreadable. Later calls then give up sooner.
    private var hasMetLoss = false

    init(_ endpoints: AdminEndpoints, for user: UserID) {
        (self.endpoints, self.user) = (endpoints, user)
    }

    /// The JSON that the user would get for this `GET`; nil if it is not found.
    mutating func get(_ target: String) throws(ControlFailure) -> JSONValue? {
        switch try view(target) {
        case .bytes(let body): return try Self.parse(body, from: "GET \(target)")
        case .missing: return nil
        case .unreadable(let reason): throw .bad("GET \(target): \(reason)")
        }
    }

    /// The body that the user would get for this `GET`.
    mutating func view(_ target: String) throws(ControlFailure) -> Content {
        try view(ViewQuery(target, as: user), within: Self.retryMaximum)
    }

    /// Reads a piece of an attachment. The piece is empty at the end of the file.
    mutating func read(_ id: AttachmentID, from offsetBytes: Int) throws(ControlFailure) -> Content
    {
        let query = ViewQuery("/v1/attachments/\(id.text)", as: user, offsetBytes: offsetBytes)
        return try view(query, within: hasMetLoss ? Self.retryAfterLoss : Self.retryMaximum)
    }

    /// Reads the next page of the entries that the user has added to any chat.
    mutating func entries(from cursor: EntriesCursor?) throws(ControlFailure) -> Entries {
        let answer = try askForEntries(from: cursor)
        // The limit on `seq` keeps the search for the end of the range from overflowing.
        if answer.hasUnreadableEntry, let cursor, let chat = cursor.chat,
            cursor.seq.rawValue < Int64.max / 2
        {
            hasMetLoss = true
            return .unreadable(chat, try unreadableEntries(after: cursor))
        }
        do throws(AdminCallFailure) {
            return .page(try answer.shape(EntriesPage.self))
        } catch {
            throw error.asControlFailure("the entries of \(user): ")
        }
    }

    /// Finds the end of a range of unreadable entries, by an exponential and then a binary search.
    private mutating func unreadableEntries(
        after cursor: EntriesCursor
    ) throws(ControlFailure) -> ClosedRange<UInt64> {
        let first = cursor.seq.rawValue + 1
        var (last, stride, hasPassedEnd) = (first, UInt64(1), false)
        while stride > 0 {
            guard last - first < Self.lostEntriesMaximum else {
                throw .bad("\(cursor.group) cannot read its entries: see \"clusterctl problems\"")
            }
            var probe = cursor
            probe.seq = SequenceNumber(last + stride - 1)
            if try askForEntries(from: probe).hasUnreadableEntry {
                last += stride
            } else {
                hasPassedEnd = true
            }
            stride = hasPassedEnd ? stride / 2 : min(2 * stride, Self.strideMaximum)
        }
        return first...last
    }

    private mutating func askForEntries(from cursor: EntriesCursor?) throws(ControlFailure)
        -> NodeAnswer
    {
        let call = AdminRoutes.userEntries(EntriesQuery(of: user, from: cursor))
        return try ask(call, within: Self.retryMaximum)
    }

    static func parse(_ bytes: Bytes, from source: String) throws(ControlFailure) -> JSONValue {
        do throws(JSONFailure) {
            return try JSONValue.parse(bytes)
        } catch { throw .bad("\(source): the answer is no JSON: \(error)") }
    }

    private mutating func view(_ query: ViewQuery, within time: Duration) throws(ControlFailure)
        -> Content
    {
        let answer = try ask(AdminRoutes.userView(query), within: time)
        do throws(AdminCallFailure) {
            let body = try answer.body()
            return try answer.outcome.get().status == 204 ? .missing : .bytes(body)
        } catch {
            guard case .refused(503, _) = error else {
                throw error.asControlFailure("GET \(query.target): ")
            }
            hasMetLoss = true
            return .unreadable(reason: "\(error)")
        }
    }

    /// Retries a call on the nodes in turn, until it gets a final answer or `time` is up.
    private mutating func ask<Answer>(
        _ call: AdminCall<Answer>, within time: Duration
    ) throws(ControlFailure) -> NodeAnswer {
        let deadline = SystemClock.instant() + time
        while true {
            guard let answer = try endpoints.ask(endpoints.nodes[current], call) else {
                throw .unreachable("there is no node to ask")
            }
            let status: Int? =
                if case .success(let response) = answer.outcome { response.status } else { nil }
            if let status, status != 429, status < 500 { return answer }
            if hasMetLoss, answer.hasUnreadableEntry { return answer }
            guard SystemClock.instant() < deadline else { return answer }
            current = (current + 1) % endpoints.nodes.count
            try pause(.milliseconds(200))
        }
    }
}

extension NodeAnswer {
    fileprivate var hasUnreadableEntry: Bool {
        do throws(AdminCallFailure) {
            _ = try body()
            return false
        } catch {
            guard case .refused(503, let refusal) = error else { return false }
            return refusal.code == EntriesPage.unreadableCode
        }
    }
}
