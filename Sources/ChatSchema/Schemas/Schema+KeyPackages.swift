import ChatTypes

// The key packages of MLS.
extension Schema {
    private static let keyPackage: Schema = base64(bytesMaximum: KeyPackageBounds.bytesMaximum)

    public static let keyPackagesRequest: Schema = object(
        "KeyPackagesRequest",
        [
            "packages?": list(keyPackage, atMost: KeyPackageBounds.oneTimeMaximum),
            "last_resort?": keyPackage,
        ])

    public static let keyPackagesAnswer: Schema = object(
        "KeyPackagesAnswer", ["key_packages": number, "last_resort": flag])

    public static let claimKeysRequest: Schema = object(
        "ClaimKeysRequest", ["users": list(id, atMost: KeyPackageBounds.usersMaximum)])

    private static let claimedKey: Schema = object(
        "ClaimedKey", ["user": id, "device": id, "package": keyPackage, "last_resort?": flag])

    public static let claimKeysAnswer: Schema = object(
        "ClaimKeysAnswer", ["keys": list(claimedKey)])
}
