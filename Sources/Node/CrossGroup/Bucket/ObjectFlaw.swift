/// What is wrong with an object in the bucket.
struct ObjectFlaw: Sendable {
    enum Kind {
        /// The request has failed, as in an outage or for an archived object.
        case unreadable
        /// The object is missing, or has other bytes.
        case lost
        /// The object is intact, but a rule of the bucket will delete it.
        case expiring
    }

    let kind: Kind
    /// For operators.
    let cause: String
    /// Whether the previous read found a flaw too.
    private(set) var isConfirmed = false
    /// Whether the flaws of both this read and the previous one were definite (`isDefinite`).
    private(set) var isCertain = false

    init(_ kind: Kind, _ cause: String) { (self.kind, self.cause) = (kind, cause) }

    /// - Parameter expiry: the bucket's announcement that a lifecycle rule will delete the object.
    init(expiry: String) {
        self.init(.expiring, "a rule of the bucket deletes its objects: \(expiry)")
    }

    /// Whether the bucket's answer has shown the flaw. A failed request says nothing about the
    /// object.
    var isDefinite: Bool { kind != .unreadable }

    /// Combines this flaw with that of the previous read. An object that is certainly lost stays so
    /// when a later request merely fails.
    func following(_ earlier: ObjectFlaw?) -> ObjectFlaw {
        guard let earlier else { return self }
        if earlier.kind == .lost, earlier.isCertain, !isDefinite { return earlier }
        var flaw = self
        (flaw.isConfirmed, flaw.isCertain) = (true, earlier.isDefinite && isDefinite)
        return flaw
    }
}
