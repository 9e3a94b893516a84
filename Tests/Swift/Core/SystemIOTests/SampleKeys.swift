/// Keys that protect nothing: those of the standards, and some that must be refused.
enum SampleKeys {
    /// The key of RFC 7515 A.2.
    static let rsa = """
        -----BEGIN PRIVATE KEY-----
        MIIEvQIBADANBgkqhkiG9w0BAQEFAASCBKcwggSjAgEAAoIBAQCh+BYK4uPJtGXO
        jS1lYmM2K5J9vinh8CR3/BYlzJChNuOL2TSXxbbqY913EeZ8dCn5VrD7io8ImtxL
        aYk8wTM/U+3QGbh3hCUv7JFP5IV3aVlL6kKA0ywPVb9ilE8TA5a8bpvfbr3SvaNn
        juygxmj3AbONv/s4yDQs4v5tJ/reSlpIdJed1LnPmt7Ex1sFhSwsD174pcF1A5L5
        ROjtZMEQxrZHYJqkeDrrnGya11UxMFBji4NmXG9veoKjlnAqH2QbgtPr8jkiGUkf
        toaHLFcW9Qr4NY2ai50Xw0Byj3+H2JoY2PyrZ62EWQwuz3WTOTY8BwNNb2BvniHg
        VFbK5emhAgMBAAECggEAEq5xpGnNCivDflJsRQBXHx1hdR1k6Ulwe2JZD50LpXyW
        PEAeP88vLNO97IjlA7/GQ5sLKMgvfTeXZx9SE+7YwVol2NXOoAJe46sui395IW/G
        O+pWJ1O0BkTGoVEn2bKVRUCgu+GjBVaYLU6f3l9kJfFNS3E0QbVdxzubSu3Mkqzj
        kn439X0M/V51gfpRLI9JYanrC4D4qAdGcopV/0ZHHzQlBjudU2QvXt4ehNYTCBr6
        XCLQUShb1juUO1ZdiYoFaFQT5Tw8bGUl/x/jTj3ccPDVZFD9pIuhLhBOneufuBiB
        4cS98l2SR/RQyGWSeWjnczT0QU91p1DhOVRuOopznQKBgQDgHMQQ60imZV1URk0K
        pLttoLhyt3SmqdEf/kgHePDdtzEafpAu+cS191R2JiuoF2yzWXnwFDcqGigp5BNr
        0AHQfD8/Lk8l1Mk09jxxCfui5nYooNyac8YFjm3vItzVCVDnEd3BbVWG8qf6deqE
        lMGAg+C2V0L4oNXnP7LZcPAZRwKBgQC5A8R+CZW2MvRTLLHzwZkUXV866cff7tx6
        kqa0finGG0KgeqlaZPxgCZnFp7AeAcCMtiynVlJ7vMVgePsLq6XtON4tB5kP9jAP
        rq3rbAOal78eUH5OcED6eNuCV8ixEu1eWcPNCS/l1OW1EnXUEoEHKl54Xrrz2uNw
        kgMTP1FZ1wKBgAcCn1dwJKufzBWQxWQp1vsM5fggqPN1qGb5y0MAk3g7/Ls5bkUp
        5u9SN0Ai3Ya6hNnvWJMb7sXQX6U/zyO2M/hTip7tUeh7CXgwo59dkpN75gJLVds2
        9+DAncu3KXU4f2Fa+7bLNrur53k8KwPOq2bbuTG69QtV7Jr5MR0AHWKNAoGBAIf/
        evpitUf+4JYbLpvNXWcY052Mpz22aR84mY3nh3F2LF2mjMJDpTg7FmuyPcVw6EcG
        yoAe9fa65iNqCq+jdw6PVNGo2hxfjSiZ8IIzHdsPXI89//pMjZcQK9r+CCoRjaZj
        OYiIDktVWZzmevJuv6WywUqd57LE3Zar3dLSIkx1AoGAIYd7DHOhrWvxkwPQsRM2
        tOgrjbcrfvtQJipd+DlcxyVuuM9sQLdgjVk2oy26F0EmpScGLq2MowX7fhd/QJQ3
        ydy5cY7YIBi87w93IKLEdfnbJtoOPLUW0ITrJReOgo1cq9SbsxYawBgfp/gh6A56
        03k2+ZQwVK0JKSHuLFkuQ3U=
        -----END PRIVATE KEY-----
        """

    /// The key of RFC 7515 A.3, in the form of Apple's `.p8` files.
    static let p256 = """
        -----BEGIN PRIVATE KEY-----
        MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQgjpsQnnGQmL+YBIff
        H1136cspYG6+0iY7X1fCE9+E9LKhRANCAAR/zc4ncPbEXUGDy+5v20t7WAczNXvp
        7xO6z248e9FURcfxRM0bvZt+hyzf7bnuufSzaV1uqQskrYpGIyiFiOWt
        -----END PRIVATE KEY-----
        """

    /// The same key in the form of SEC 1.
    static let p256InSEC1 = """
        -----BEGIN EC PRIVATE KEY-----
        MHcCAQEEII6bEJ5xkJi/mASH3x9dd+nLKWBuvtImO19XwhPfhPSyoAoGCCqGSM49
        AwEHoUQDQgAEf83OJ3D2xF1Bg8vub9tLe1gHMzV76e8Tus9uPHvRVEXH8UTNG72b
        focs3+257rn0s2ldbqkLJK2KRiMohYjlrQ==
        -----END EC PRIVATE KEY-----
        """

    /// The same key with a passphrase.
    static let encrypted = """
        -----BEGIN ENCRYPTED PRIVATE KEY-----
        MIH0MF8GCSqGSIb3DQEFDTBSMDEGCSqGSIb3DQEFDDAkBBCFX+h4uxh95KMXzvGR
        66UGAgIIADAMBggqhkiG9w0CCQUAMB0GCWCGSAFlAwQBKgQQSnvmYmpR0OG+J8sN
        kwdDogSBkLO51qzo/0StMGV7WpRBBL5TRbXNQvRahIokWSOWLl5VbVc7GHCGrW4v
        mezCPcOqdwW6khcj3fV2hMLqrwJEdbk1XntLJzWg1GfLpTUm053Cn5NPeeczfHXM
        ikTOzH5E6ddXPXMTbTooJMz/fq27C2vWjff0IM367JOneh+T08hmEF8PRLcwGVR8
        SFM0aX/4iw==
        -----END ENCRYPTED PRIVATE KEY-----
        """

    /// The same key with a passphrase, in the older form.
    static let encryptedInSEC1 = """
        -----BEGIN EC PRIVATE KEY-----
        Proc-Type: 4,ENCRYPTED
        DEK-Info: AES-256-CBC,DF3772FBAFD01EE307F2CA678972E21A

        8lAl+WaR/naiXt2m6iKnPdBujvK0YpbV+c5TSlBIiXeFzqA+AwBR6PnZkekifee2
        NjPpIt9kWvKGeyRUXReq0XN7LysbNL4vZjSPdVSB8VnGw45/AuVF62n9rZGcjWdQ
        qO+R2kqVZSW+ti7k3FZPTGyHSq9VlFk91nUSEGHWttY=
        -----END EC PRIVATE KEY-----
        """

    /// Another curve whose keys have 32 bytes.
    static let secp256k1 = """
        -----BEGIN PRIVATE KEY-----
        MIGEAgEAMBAGByqGSM49AgEGBSuBBAAKBG0wawIBAQQgAAAAAAAAAAAAAAAAAAAA
        AAAAAAAAAAAAAAAAAAAAAAehRANCAARcvfBkbl206qOY82Xy6noOPUGbfgMw45zp
        K93tysT5vGrrykC6JVlgoxeNbYYaVNuoE9C4E/3ntaUIJigIcmTa
        -----END PRIVATE KEY-----
        """

    /// Neither RSA nor ECDSA.
    static let ed25519 = """
        -----BEGIN PRIVATE KEY-----
        MC4CAQAwBQYDK2VwBCIEIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA
        -----END PRIVATE KEY-----
        """

    /// 1,024 bits.
    static let shortRSA = """
        -----BEGIN PRIVATE KEY-----
        MIICdgIBADANBgkqhkiG9w0BAQEFAASCAmAwggJcAgEAAoGBAMGPfizL6+FPetYL
        OmWXT9scyPdVa91i2cJEHDegpC4A6/WTlg7W1K94Qz7c5kW2+V5WLCTnxtezOtX3
        4Xow1mTZWq9PzZme/WlRSJUJq5m72Vtirb4aHxwx9qcmzPbEebB0Y3aOiV/1fOQY
        nZQDV2CKhH3q28ApkCIaFlTE0R1ZAgMBAAECgYAFG0UH54Vcl101QmyS+4/2xuai
        Z9WFrLL0Bhn8ebd7IzkWbINb9tz7mB+mC+vjUPV5QKq/eoHrdOYLeROwxpMRYE+i
        uvkLxBzWd+9Ne2iwMDBNxgV9sHGOmNI/vC3W7YTjL4SvSEIn17OhnZzmWiY38GDx
        bpqaC6B94bOGkU3h5QJBAOCS4PYkJ27o9TkD0zg9te6iysOScPWUSdZ0hS0Pia8O
        ASnif6wCrA0yQ6ZE7gagviYawxg68dTtma9aOnr9DKMCQQDcpZj1KR1TFM/Hddok
        nXpAVTguGIfu6D49Laec0dfImoQlECuagMPrVKXjiamIjEaBTXpVqI6hQHCyx+hq
        obHTAkBCam3pnauj23WalQ0ElwuVNcPtrwOFPYPQzskMGIpJoUSq1HeZsXictn7X
        T49tmmBh+Iw2QEiBBnvrJi4hbXEtAkB40byV0fOawLSdtazDi++bNo7SvuAAM++Q
        tGUpe8Y6tFFTsi0OJyAgxnMnywOoH5ejyfcI3IltRsnvO4PKj8u9AkEA00fGsztR
        MiApWcVa2Oi7JURZLrhFjmEBo2q9SdBqSgtOEHzm+Kxnzj2NcUYYUpeXdj8D1dqY
        rEe4wL9T1bPuAQ==
        -----END PRIVATE KEY-----
        """

    /// The signature of RFC 7515 A.2, in hexadecimal.
    static let rsaSignature =
        "702e218943e88fd11eb5d82dbf7845f34106ae1b81fff7731116add1717d8365"
        + "6d420afd3c96eedd73a2663e5166687b000b87226e0187ed1073f945e582adfc"
        + "ef16d85a798ee8c66ddb3db8975b17d09402beedd5d9d97007108db28160d5f8"
        + "040ca7445762b81fbe7ff9d92e0ae76f24f25b33bbe6f44ae61eb1040acb2004"
        + "4d3ef9128ed40130795bd4bd3b41eecad066ab651981fde48df77f372dc38b9f"
        + "afdd3befb18b5da3cc3c2eb02f9e3a41d612caad15911273a05f23b9e838faaf"
        + "849d698429ef5a1e88798236c3d40e604522a544c8f27a7a2db80663d16cf7ca"
        + "ea56de405cb2215a45b2c25566b55ac1a748a070dfc8a32a469543d019eefb47"

    /// The signature of RFC 7515 A.3.
    static let p256Signature =
        "0ed1215379636c483c2f7f155807d402a3b228033af97c7e17819ac3169ea665"
        + "c50a07d38c3c70e5d8f12daf084a5480a66590c5f293509a8f3f7f8a83a354d5"

    /// The x and y of RFC 7515 A.3.
    static let p256Coordinates =
        "7fcdce2770f6c45d4183cbee6fdb4b7b580733357be9ef13bacf6e3c7bd15445"
        + "c7f144cd1bbd9b7e872cdfedb9eeb9f4b3695d6ea90b24ad8a4623288588e5ad"
}
