import com.itextpdf.text.Image;
import com.itextpdf.text.Rectangle;
import com.itextpdf.text.pdf.PdfReader;
import com.itextpdf.text.pdf.PdfSignatureAppearance;
import com.itextpdf.text.pdf.PdfStamper;
import com.itextpdf.text.pdf.security.BouncyCastleDigest;
import com.itextpdf.text.pdf.security.MakeSignature;
import com.itextpdf.text.pdf.security.PrivateKeySignature;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Security;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import org.bouncycastle.jce.provider.BouncyCastleProvider;

/**
 * Signs PDFs with iText 5 for tests; see itext.py.
 *
 * <p>Reads one request a line, as "name=value" pairs separated by spaces, with bytes in Base64.
 * Answers each with one line: "ok" and the signed file, or "error" and the cause.
 */
public class ITextSigner {
    public static void main(String[] arguments) throws Exception {
        Security.addProvider(new BouncyCastleProvider());
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = requests.readLine()) != null; ) {
            Map<String, String> request = new HashMap<>();
            for (String pair : line.split(" ")) {
                String[] parts = pair.split("=", 2);
                request.put(parts[0], parts[1]);
            }
            try {
                System.out.println("ok " + Base64.getEncoder().encodeToString(sign(request)));
            } catch (Exception error) {
                System.out.println("error " + error.toString().replace('\n', ' '));
            }
        }
    }

    static byte[] sign(Map<String, String> request) throws Exception {
        Certificate certificate = CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(decode(request.get("certificate"))));
        PrivateKey key = KeyFactory.getInstance(certificate.getPublicKey().getAlgorithm())
                .generatePrivate(new PKCS8EncodedKeySpec(decode(request.get("key"))));

        ByteArrayOutputStream signed = new ByteArrayOutputStream();
        PdfReader reader = new PdfReader(decode(request.get("pdf")));
        PdfSignatureAppearance appearance =
                PdfStamper.createSignature(reader, signed, '\0', null, true).getSignatureAppearance();
        if (request.containsKey("box")) {
            String[] box = request.get("box").split(",");
            Rectangle rectangle = new Rectangle(
                    Float.parseFloat(box[1]), Float.parseFloat(box[2]),
                    Float.parseFloat(box[3]), Float.parseFloat(box[4]));
            appearance.setVisibleSignature(
                    rectangle, Integer.parseInt(box[0]), appearance.getNewSigName());
        } else if (request.containsKey("field")) {
            appearance.setVisibleSignature(request.get("field"));
        }
        appearance.setRenderingMode(PdfSignatureAppearance.RenderingMode.GRAPHIC_AND_DESCRIPTION);
        appearance.setSignatureGraphic(Image.getInstance(decode(request.get("picture"))));
        appearance.setCertificationLevel(Integer.parseInt(request.get("certify")));

        MakeSignature.signDetached(
                appearance, new BouncyCastleDigest(),
                new PrivateKeySignature(key, request.get("digest"), "BC"),
                new Certificate[] {certificate}, null, null, null, 0,
                MakeSignature.CryptoStandard.valueOf(request.get("standard")));
        return signed.toByteArray();
    }

    static byte[] decode(String text) {
        return Base64.getDecoder().decode(text);
    }
}
