import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** The CA and the client certificate, from the PEM texts in the environment. */
record Tls(TrustManagerFactory trust, KeyManagerFactory keys, SSLContext context) {
  /** Null without TLS. */
  static Tls fromEnv() throws GeneralSecurityException, IOException {
    String ca = Settings.env("REDIS_TLS_CA", null);
    if (ca == null) return null;
    KeyStore roots = emptyStore();
    for (Certificate root : certificates(ca)) roots.setCertificateEntry("ca" + roots.size(), root);
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(roots);

    KeyStore own = emptyStore();
    Certificate[] chain = certificates(Settings.env("REDIS_TLS_CERT", ""));
    if (chain.length > 0) {
      PrivateKey key = privateKey(Settings.env("REDIS_TLS_KEY", ""), chain[0].getPublicKey());
      own.setKeyEntry("client", key, new char[0], chain);
    }
    var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(own, new char[0]);

    var context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return new Tls(trust, keys, context);
  }

  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    return store;
  }

  private static Certificate[] certificates(String pem) throws GeneralSecurityException {
    var input = new ByteArrayInputStream(pem.getBytes(UTF_8));
    return CertificateFactory.getInstance("X.509").generateCertificates(input).toArray(new Certificate[0]);
  }

  private static PrivateKey privateKey(String pem, PublicKey publicKey) throws GeneralSecurityException {
    var block = Pattern.compile("BEGIN (RSA |EC )?PRIVATE KEY-----([^-]+)").matcher(pem);
    if (!block.find()) throw new GeneralSecurityException("REDIS_TLS_KEY holds no unencrypted key");
    byte[] der = Base64.getMimeDecoder().decode(block.group(2));
    if (block.group(1) != null) der = asPkcs8(der, publicKey.getEncoded());
    return KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(der));
  }

  /**
   * Java reads only PKCS #8, and cert-manager writes PKCS #1 or SEC 1. PKCS #8 wraps those: a
   * version, the algorithm (the first element of the public key), and the key as an octet string.
   */
  private static byte[] asPkcs8(byte[] key, byte[] publicKey) {
    int algorithmAt = publicKey[1] < 0 ? 2 + (publicKey[1] & 0x7f) : 2;
    int algorithmBytes = 2 + publicKey[algorithmAt + 1];
    var body = new ByteArrayOutputStream();
    body.writeBytes(new byte[] {2, 1, 0});
    body.write(publicKey, algorithmAt, algorithmBytes);
    body.writeBytes(element(0x04, key));
    return element(0x30, body.toByteArray());
  }

  /** A DER element: its tag, its length in the shortest form, its content. */
  private static byte[] element(int tag, byte[] content) {
    var out = new ByteArrayOutputStream();
    out.write(tag);
    if (content.length > 0xff) out.writeBytes(new byte[] {(byte) 0x82, (byte) (content.length >> 8)});
    else if (content.length > 0x7f) out.write(0x81);
    out.write(content.length);
    out.writeBytes(content);
    return out.toByteArray();
  }
}
