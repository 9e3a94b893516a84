import Base
import SystemIO
import Testing

@Suite("Public keys of issuers")
struct PublicKeyTests {
    private func keySet(_ name: String, adding members: String = "") throws -> PublicKeySet {
        let json = #"{"keys":[{\#(try #require(Self.keys[name]))\#(members)}]}"#
        return try PublicKeySet(json: Bytes(json), using: try Cryptography())
    }

    private func signature(_ algorithm: PublicKey.Algorithm) throws -> Bytes {
        try #require(Self.signatures[algorithm].flatMap { Base64URL.decode($0) })
    }

    @Test(
        "a signature counts only for its message and its algorithm",
        arguments: [
            ("RSA", PublicKey.Algorithm.rs256), ("RSA", .rs384), ("RSA", .rs512), ("RSA", .ps256),
            ("P-256", .es256), ("P-384", .es384), ("P-521", .es512),
        ])
    func signatures(name: String, algorithm: PublicKey.Algorithm) throws {
        let key = try #require(try keySet(name).keys.first)
        let good = try signature(algorithm)
        let fitting = PublicKey.Algorithm.allCases.filter {
            key.isSignature(good, of: "a message", by: $0)
        }
        #expect(fitting == [algorithm])
        #expect(!key.isSignature(good, of: "a massage", by: algorithm))
        var flipped = good.array
        flipped[9] ^= 1
        let zeros = [UInt8](repeating: 0, count: good.count)
        for bad in [flipped, zeros, [], good.array + [0], Array(good.array.dropLast())] {
            #expect(!key.isSignature(Bytes(bad), of: "a message", by: algorithm))
        }
    }

    @Test("a key with alg serves that algorithm alone")
    func restricted() throws {
        let key = try #require(try keySet("RSA", adding: #","alg":"PS256""#).keys.first)
        let (pss, plain) = (try signature(.ps256), try signature(.rs256))
        #expect(key.isSignature(pss, of: "a message", by: .ps256))
        #expect(!key.isSignature(plain, of: "a message", by: .rs256))
        let lack = try keySet("P-384", adding: #","alg":"ES256""#).lack
        #expect(lack == "no key is usable: alg of a key must be ES384")
    }

    /// The members of JSON Web Keys that were made for this test.
    private static let keys: [String: String] = [
        "RSA": """
        "kty":"RSA","n":"xENMyOp4INs7tLrcrvV_o0bInbd7_8I7nHfLsoe-Y6b06H8-VsoFPo0YI8RTG2C3c0p\
        mYAvbXWDrknrD7iuCpDRMGrx-sgiNeHqgYLQUTnHHJMRMir4PGrqM25Pw_pqmUQpfJ8GGX5GvrDv4ndNiaFh\
        Hhx2ASWiEIaLenlzaSem5s1_9oytErFIJTRb0m7rQDj1kvMvv7Yr4gj7Vz9wlrA_7exGxc904VBaxVeOiF6Y\
        iO4korGhwx15tzCLUQr42dK-yTcNbJTUj5gjrnWawSumiJf1HgdlLx3zbDOBGoTmyP_dAfBO7IC8iEDO2dn0\
        Bo_M4QWsKlHqfpzaciGr83Q","e":"AQAB"
        """,
        "P-256": """
        "kty":"EC","crv":"P-256","x":"2lxeP6XrqYrYvXQrBbGkD-dUzW85XajoV4IbC6Fv2fc","y":"ge8T\
        XIWxRAfD_lQ0t9ZFadDRFDNWkEk5vBSP9zdGw_o"
        """,
        "P-384": """
        "kty":"EC","crv":"P-384","x":"g9Nv642lTIGewuM4ge7fUov382Hu9PhBNAI5swxXOLIysVn7D9yMG8\
        lNVonZx5vY","y":"sM5zPKp92Ym-903sA5UaD2RNoHoaMuim1sGsXa3L-7eKeZnZiVSdgDlr5fkdMFc6"
        """,
        "P-521": """
        "kty":"EC","crv":"P-521","x":"ARJudZdhq2UUOQRICHg3mz6kGG8N4CYpakNXTvEjBZoKj4qVNHlLQ-\
        mOWG24Gz8nDN25wStDXzgVE3uN5DaMhSbt","y":"ALkfQ_VfEtgQU4FdL6jr--hwgnVXVrJ8_VjVqQtUlgp\
        pkJ3ylPsVZmRMaLLGfedMqBFB003FfMdIfkr1VP9X6fy-"
        """,
    ]

    /// Of "a message", made by PyJWT.
    private static let signatures: [PublicKey.Algorithm: String] = [
        .rs256: """
        gy_PVOEUmw7KNGmEeWbziFnHQkPF8VDAZ8_QR9MH1EDMgNTHym9nZo_Ac_qMw0UporWlzKbTy50A8bEqfMZK\
        Dctdm0ei78FqWTqMkFK7Fp0mLSvkVAbd9XzXirIryIuI4mP4OsWsS-3lwssqPOXxqdjaaJjMST2RJg0-ODSd\
        3SPemChXEMhtFgpHFA29uXRtMK9wGlUAskKp9GVkYCGZBBLY9LJNlolNEdpZv8J0fZzLv521WJ2Kygl_kLAx\
        xdQ-IGrFdUWE5b-9b81g4j9k8Sjs33stbuh41Uu6LGQ2oJhuLXp8pms4CFuxdd-F04SmvCu4nb1B9Yn6KZkK\
        tTHtGQ
        """,
        .rs384: """
        ZR60LZz1J7Qq4XeZygoagzVvjqAf47eR7_4mujKsF3s3CsJjpZhWxJlo8aFAmVa1dq1M4HImxd_k-IGnNTFb\
        ofGlKs_NpTG76oerpf63sqvHLsZ_WykVJYmRYZhWkEeFaYadikM900LqPuRsEy1DaB9dS19xh_s-jo4HEoji\
        XSGR6XswaprW33dZUJqu7GnrxdLVekkmwKDllM4elyc_US3KgNqWpMjxtifBhxG6kQ9qyp-qI5Ms7F0ur54O\
        dFd9Gv14wSPIOImlenVRHwImQw8d-cnp6GhQphlf6ZGcO_kuAafpA5y3P5cpbMgy8Mmdn-puwh8aKHtZnJfL\
        7m5kUg
        """,
        .rs512: """
        TNHFQIRUYYBdkzsNbVeueDiDJziHFKPobN5j44tJa8BC4M7gFOHtHiLWs9qrqJzjwN9ZfGAHrNzXp3WDQXSY\
        L5qJrtIPAkVM1avov94J_15K4O6ptStPU6setn5PFTHeeItX94kctpiDuyXzTqGsyrBoxjFIJBLZKkw9sPxk\
        aAiRwfdX1hkl5-hGBOAbVtL4lTgk5vSe2kQZegmWD-xeyBRYesgztUN4sRzZsfIXQBG_M8krdgqCXjzsTPwd\
        Mhsz7lQeOnAe5yfJk5Jzk_kEafouO0sI_OGdzEEcVkaE-eAG4ETVhCMqmKBPfqiMbYSianvTWXe6_gzYHVw6\
        bNt5Nw
        """,
        .ps256: """
        WXZQBc14VcPijOUavD0R-Dn0r_9QhirjcffB2TAfaIRpCshR55KQ1bC0xjdsUfF1GEyTASPDxKdVHRrruZaq\
        w5bhSGzlFXJGaF6l2huIyCVJ8EmKnqH8RBlCHUqBC8-EGCRVaO2Yb_nk6rF6wg7EIT84-EPebZ79xLLKQIhV\
        F59XwD7_zSinZ0eTWmxjhTw3aK7EuTf4Ur0TrP13BUdsbNbYu5ICGn_x-oLf-PcMFND2ps74e2KshW6cNTph\
        53bG_eJB81CdIC5msJGRYn80fil74rtHdUbswBOQoFYae0n13CZgWvS0aDn5r1aBWZUWEhLj3hptcxf520Y7\
        Ex0-Ng
        """,
        .es256: """
        5PiC641-_wRTF-QIdQXNvOsHAHjdes_amtZLhY7cGFznmq1qkFhdA29D7FgCGTBFgxIj7miVPc9tioTZj79n\
        GQ
        """,
        .es384: """
        mP2ckB9JyDRZFV3z2cUvasfl1pfw9TETeVToF6dK8dnWNShrS9Rg360dBPooJ-O7svffMph91KikP7mXCY9u\
        0-yh85voUQRVnh2enXY5Pn6W9ilolJDUGNJudmm4E1Or
        """,
        .es512: """
        AMHtPi4w18Du7S01DbqZZ1rr_31TBvSHhrjmseizQ0D_BGPK7pKPboX_2WMRkrjDdL-YtX16aRabrZ4mFHVm\
        uMEgAbMIzVRs5__zd8EwgLm_uRQK1plowEbEr-aMGupFxRlnTai1AtZRUfgRJDoPTBPHzN0sG4bxi2Q6e7Xc\
        9VGQvkOD
        """,
    ]
}
