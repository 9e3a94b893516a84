/// The problems because of which the cluster does not serve fully, or survives fewer failures than
/// it should. `clusterctl status` exits with 0 only if there are none.
public struct Redundancy {
    /// Sentences about conditions that may pass if the operator waits, such as a node that is
    /// starting. While they last, the loss of one more node could stop a service.
    public let exceptions: [String]
    /// Sentences about conditions that are as dangerous, but need a repair by the operator.
    public let problems: [String]

    /// - Parameter diagnosis: all problems, including the pending ones, which have not yet lasted
    ///   long enough to be reported elsewhere (`Problem.isPending`).
    public init(_ diagnosis: [Problem]) {
        func sentences(_ codes: ProblemCode...) -> [String] {
            diagnosis.filter {
                codes.map(\.rawValue).contains($0.code)
                    && $0.severity != ProblemCode.Severity.notice.rawValue
            }.map(\.what)
        }
        exceptions =
            sentences(
                .nodeSilent, .nodeUnreported, .nodeFenced, .nodeNotReady, .groupLeaderless,
                .replicaBehind, .linkBroken, .diskStalled, .badlyPlaced)
            + diagnosis.filter(\.isTooSlowToElect).map(\.what)
        problems =
            sentences(
                .groupLost, .replicaDamaged, .replicasDiffer, .diskFull, .votersMissing,
                .historyUnreadable, .secretsDiffer, .restartBlocked, .groupHalted)
            // These three count only when they are critical: a certificate has expired, a disk is
            // nearly full, or the S3 bucket has lost attachments or is going to.
            + diagnosis.filter {
                $0.isEndedCertificate || $0.isNearlyFullDisk || $0.isLossInBucket
            }.map(\.what)
    }

    public var isComplete: Bool { exceptions.isEmpty && problems.isEmpty }
}

extension Problem {
    fileprivate var isLossInBucket: Bool {
        code == ProblemCode.bucketFailing.rawValue
            && severity == ProblemCode.Severity.critical.rawValue
    }
}
