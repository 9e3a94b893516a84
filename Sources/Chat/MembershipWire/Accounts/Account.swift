public import Base

/// An account as the node that serves its user sees it.
public struct Account: Hashable, Sendable {
    public var user: UserID
    public var name: String
    public var displayName: String
    public var email: String
    /// A crypt(3) string. It never leaves the node that checks the password.
    public var hash: Bytes
    public var devices: [DeviceID]
    public var about = ""
    public var status: UserStatus?
    public var isDisabled = false
    public var isDeleted = false
    /// Whether the user sends and gets read receipts.
    public var sharesReads = true
    public var app = AppProfile()
    /// Nil until the account has had an `AccessCommand`, which logs in or changes who can. Read
    /// `access`, which has a default for that case.
    @OnHeap public var storedAccess: AccessStatus?

    public init(
        user: UserID, name: String, displayName: String, email: String, hash: Bytes,
        devices: [DeviceID]
    ) {
        self.user = user
        self.name = name
        self.displayName = displayName
        self.email = email
        self.hash = hash
        self.devices = devices
    }

    /// The recovery address, the second factor and the user's ids at apps and identity providers.
    public var access: AccessStatus {
        if let storedAccess { return storedAccess }
        var access = AccessStatus(recovery: RecoveryAddress(email, .vouched))
        if !app.external.isEmpty { access.identities = [OutsideIdentity(app.external)] }
        return access
    }
}

extension Account: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(user, name, displayName, email, hash, devices)
        writer.write(about, status)
        // An addition is a field of a later format. It takes no bytes if it is nil.
        writer.write(addition: storedAccess)
        writer.write(isDisabled, isDeleted, sharesReads, app)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (user, name, displayName, email, hash, devices) = try reader.readFields()
        (about, status) = try reader.readFields()
        let access: AccessStatus? = try reader.readAddition()
        (isDisabled, isDeleted, sharesReads, app) = try reader.readFields()
        storedAccess = access
    }
}
