import Base
import MembershipWire

/// The cases of format 3 that concern key packages.
extension FormatValues {
    static let keyPackageCount = KeyPackageCount(
        device: device, oneTimeCount: 19, hasLastResort: true)

    /// After a log-in of Ben, they leave a stock, a spent package and a claim in a snapshot.
    static let keyPackageCommands: [MembershipCommand] = [
        .keyPackages(
            .store(
                of: ben, by: LogInID(device: DeviceID(1), generation: 69),
                oneTime: ["one", "two"], lastResort: "last")),
        .keyPackages(
            .claim(
                KeyPackageClaim(by: Viewer(anna), on: DeviceID(7), of: [ben], needsConsent: true))),
    ]

    static let keyPackageReplies: [MembershipReply] = [
        .keyPackagesLeft(keyPackageCount),
        .keyPackages([GivenKeyPackage(user: ben, device: device, bytes: "a", isLastResort: true)]),
    ]
}
