package io.ringrift.operator.secrets.pki;

import io.ringrift.operator.secrets.pki.Pem.InvalidPemException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.wildfly.security.asn1.ASN1;
import org.wildfly.security.asn1.DERDecoder;
import org.wildfly.security.asn1.DEREncoder;

/** Reads RSA and EC private keys in the formats that OpenSSL and cert-manager write. The JDK reads only PKCS #8. */
final class PrivateKeys {
    private static final String WANTED = "a private key (RSA or EC, not encrypted, in PKCS #1, SEC 1 or PKCS #8)";

    /** Other blocks may come first, such as OpenSSL's EC PARAMETERS. */
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN (RSA |EC |)PRIVATE KEY-----([A-Za-z0-9+/=\\s]++)-----END \\1PRIVATE KEY-----");

    private PrivateKeys() {}

    /** @throws InvalidPemException if the text holds no such key; it never quotes the text */
    static PrivateKey read(String pem) throws InvalidPemException {
        Matcher block = BLOCK.matcher(pem);
        if (!block.find()) {
            throw new InvalidPemException("is not " + WANTED);
        }
        try {
            byte[] key = Base64.getMimeDecoder().decode(block.group(2));
            return fromPkcs8(
                    switch (block.group(1)) {
                        case "RSA " -> pkcs8(key, ASN1.OID_RSA, DEREncoder::encodeNull);
                        case "EC " -> pkcs8(key, ASN1.OID_EC, out -> out.encodeObjectIdentifier(curve(key)));
                        default -> key;
                    });
        } catch (GeneralSecurityException | RuntimeException unreadable) {
            throw new InvalidPemException("cannot be read as " + WANTED);
        }
    }

    private static PrivateKey fromPkcs8(byte[] encoded) throws GeneralSecurityException {
        var spec = new PKCS8EncodedKeySpec(encoded);
        try {
            return KeyFactory.getInstance("EC").generatePrivate(spec);
        } catch (InvalidKeySpecException notEc) {
            return KeyFactory.getInstance("RSA").generatePrivate(spec);
        }
    }

    /** PKCS #8 is a version and an algorithm in front of a key of the older formats (RFC 5208). */
    private static byte[] pkcs8(byte[] key, String algorithm, Consumer<DEREncoder> parameters) {
        var out = new DEREncoder();
        out.startSequence();
        out.encodeInteger(0);
        out.startSequence();
        out.encodeObjectIdentifier(algorithm);
        parameters.accept(out);
        out.endSequence();
        out.encodeOctetString(key);
        out.endSequence();
        return out.getEncoded();
    }

    /** SEC 1 names the curve after a version and the private number (RFC 5915). */
    private static String curve(byte[] key) {
        var in = new DERDecoder(key);
        in.startSequence();
        in.skipElement();
        in.skipElement();
        in.startExplicit(0);
        return in.decodeObjectIdentifier();
    }
}
