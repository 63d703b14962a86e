import { X509Certificate } from "node:crypto";
import { assertMatch, until } from "../harness.mjs";
import { object, versionIn } from "../objects.mjs";

const custom = (kind, name, spec) => object("cert-manager.io/v1", kind, name, { spec });
const PARTS = {
  "cert-manager": "controller",
  "cert-manager-webhook": "webhook",
  "cert-manager-cainjector": "cainjector",
};

export default {
  title: "cert-manager",
  does: "Installed from its chart, with all three components under `mockube run`. Issues certificates from its own CA, reissues a deleted one and secures an Ingress. Its webhook rejects an invalid Certificate.",
  needs: ["helm", "charts/cert-manager", ...Object.values(PARTS).map((part) => `cert-manager-${part}`)],
  version: async (harness) =>
    versionIn(/^appVersion.*/m.exec(await harness.run(`helm show chart ${harness.given("charts/cert-manager")}`))[0]),

  async prepare(harness) {
    await harness.run(
      `helm install cert-manager ${harness.given("charts/cert-manager")} -n cert-manager --create-namespace --set crds.enabled=true --wait`,
    );
    const parts = await Promise.all(
      Object.entries(PARTS).map(([name, part]) =>
        harness.operator("cert-manager", `deployment/${name}`, `cert-manager-${part}`),
      ),
    );
    await Promise.all(parts.map(({ ready }) => ready()));
    await until(() =>
      harness.apply([
        custom("ClusterIssuer", "self", { selfSigned: {} }),
        custom("Certificate", "authority", {
          isCA: true,
          commonName: "shop",
          secretName: "authority",
          issuerRef: { name: "self", kind: "ClusterIssuer" },
        }),
        custom("Issuer", "shop", { ca: { secretName: "authority" } }),
      ]),
    );
  },

  async round(harness, round) {
    const name = `web-${round}`;
    const issued = async (secret) => {
      const pem = await harness.shows(`kubectl get secret ${secret} -o jsonpath={.data.tls\\.crt}`, /./);
      return new X509Certificate(Buffer.from(pem, "base64"));
    };
    await harness.apply(
      custom("Certificate", name, { secretName: name, dnsNames: [`${name}.example.com`], issuerRef: { name: "shop" } }),
    );
    await harness.run(`kubectl wait certificate/${name} --for=condition=Ready --timeout=280s`);
    const first = await issued(name);
    if (!first.checkHost(`${name}.example.com`) || !first.verify((await issued("authority")).publicKey))
      throw new Error("the certificate is not valid");
    await harness.run(`kubectl delete secret ${name}`);
    if ((await issued(name)).serialNumber === first.serialNumber) throw new Error("the certificate is the old one");

    const spec = {
      tls: [{ hosts: ["shop.example.com"], secretName: `ingress-${round}` }],
      defaultBackend: { service: { name: "shop", port: { number: 80 } } },
    };
    await harness.apply(
      object("networking.k8s.io/v1", "Ingress", { name, annotations: { "cert-manager.io/issuer": "shop" } }, { spec }),
    );
    assertMatch((await issued(`ingress-${round}`)).subjectAltName, /shop\.example\.com/);
    await harness.apply(custom("Certificate", "wrong", { secretName: "wrong", issuerRef: { name: "shop" } }), {
      fails: /webhook.cert-manager.io" denied/,
    });
    await harness.run(`kubectl delete ingress/${name} certificate/${name} --cascade=foreground`);
    await harness.run(`kubectl get certificate ingress-${round}`, { fails: /NotFound/ });
  },
};
