// Writes the licences of the packages in dist/, and a bill of materials in the CycloneDX format.
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";

const kubernetes = JSON.parse(readFileSync(new URL("../api/kinds/schema/facts.json", import.meta.url), "utf8")).version;
const gatewayApi = JSON.parse(
  readFileSync(new URL("../cluster/gateway/generated/gateway-api.json", import.meta.url), "utf8"),
).version;
const certManager = JSON.parse(
  readFileSync(new URL("../cluster/cert-manager/generated/cert-manager.json", import.meta.url), "utf8"),
).version;

/** Parts of dist/ that are not npm packages. */
const OTHERS = [
  {
    name: "kubernetes",
    version: kubernetes.slice(1),
    license: "Apache-2.0",
    purl: `pkg:golang/k8s.io/kubernetes@${kubernetes}`,
    text: "The names, types and descriptions of the API (descriptions.json, and within the programs) are those of Kubernetes.\nCopyright The Kubernetes Authors. Licensed under the Apache License, Version 2.0: see LICENSE.",
  },
  {
    name: "gateway-api",
    version: gatewayApi.slice(1),
    license: "Apache-2.0",
    purl: `pkg:golang/sigs.k8s.io/gateway-api@${gatewayApi}`,
    text: "The CRDs in gateway-api.json are those of the Gateway API.\nCopyright 2020 The Kubernetes Authors. Licensed under the Apache License, Version 2.0: see LICENSE.",
  },
  {
    name: "cert-manager",
    version: certManager.slice(1),
    license: "Apache-2.0",
    purl: `pkg:golang/github.com/cert-manager/cert-manager@${certManager}`,
    text: "The CRDs in cert-manager.json are those of cert-manager.\nCopyright The cert-manager Authors. Licensed under the Apache License, Version 2.0: see LICENSE.",
  },
];

/** The folders of the packages whose files esbuild has bundled. */
const foldersOf = (metafiles) =>
  new Set(
    metafiles
      .flatMap(({ inputs }) => Object.keys(inputs))
      // a package's `browser` field has replaced these with an empty module
      .filter((file) => !file.startsWith("(disabled):"))
      .flatMap((file) => /^(.*node_modules\/(?:@[^/]+\/)?[^/]+)\//.exec(file)?.[1] ?? []),
  );

const purlOf = (name, version) => `pkg:npm/${name.replace("@", "%40")}@${version}`;

const readText = (file) => readFileSync(file, "utf8").trim();

/**
 * The text in scripts/licenses, for a package whose licence file is missing or leaves out what it has bundled. The
 * Apache License is the same as mockube's.
 */
function suppliedText(name, license) {
  const file = new URL(`licenses/${name}.txt`, import.meta.url);
  if (!existsSync(file)) return "";
  const apache = /Apache-2\.0/.test(license) ? [new URL("../LICENSE", import.meta.url)] : [];
  return [file, ...apache].map(readText).join("\n\n");
}

function packageIn(folder) {
  const { name, version, license } = JSON.parse(readText(path.join(folder, "package.json")));
  const textOf = (pattern) =>
    readdirSync(folder, { withFileTypes: true })
      .filter((entry) => entry.isFile() && pattern.test(entry.name))
      .map((entry) => readText(path.join(folder, entry.name)))
      .join("\n\n")
      .trim();
  const terms = suppliedText(name, license) || textOf(/^(licen[cs]e|copying)/i);
  if (!terms)
    throw new Error(`${name} ${version} is bundled, but has no licence text: add it as scripts/licenses/${name}.txt`);
  return { name, version, license, purl: purlOf(name, version), text: `${terms}\n\n${textOf(/^notice/i)}`.trim() };
}

/** A package that is installed next to mockube. npm may have left it out here, so package-lock.json describes it. */
function externalPackage(name, root) {
  const { version, license } = JSON.parse(readText(path.join(root, "package-lock.json"))).packages[
    `node_modules/${name}`
  ];
  const text = `Not bundled. Where it is installed, its licence is in node_modules/${name}.`;
  return { name, version, license, purl: purlOf(name, version), text };
}

const componentOf = ({ name, version, license, purl }) => ({
  type: "library",
  name,
  version,
  purl,
  "bom-ref": purl,
  licenses: [/ (AND|OR) /.test(license) ? { expression: license } : { license: { id: license } }],
});

/**
 * Throws if a bundled package has no licence text. `beside`: packages that npm installs next to mockube, because they
 * cannot be bundled.
 */
export function writeThirdPartyNotices(metafiles, { root, outdir, beside }) {
  const bundledFolders = [...foldersOf(metafiles)].map((folder) => path.resolve(root, folder));
  const all = [...bundledFolders.map(packageIn), ...beside.map((name) => externalPackage(name, root)), ...OTHERS].sort(
    (a, b) => (a.purl < b.purl ? -1 : 1),
  );
  const rule = "-".repeat(80);
  writeFileSync(
    `${outdir}/THIRD-PARTY-LICENSES.txt`,
    `Third-party software in mockube, and its licences.\nNOTICE credits the projects whose interfaces, messages and default files mockube reproduces.\n\n${all.map(({ name, version, license, text }) => `${rule}\n${name} ${version} (${license})\n${rule}\n\n${text}\n`).join("\n")}`,
  );
  const { name, version, license } = JSON.parse(readFileSync(path.join(root, "package.json"), "utf8"));
  const bom = {
    bomFormat: "CycloneDX",
    specVersion: "1.6",
    version: 1,
    metadata: {
      component: {
        type: "application",
        name,
        version,
        purl: `pkg:npm/${name}@${version}`,
        licenses: [{ license: { id: license } }],
      },
    },
    components: all.map(componentOf),
  };
  writeFileSync(`${outdir}/bom.json`, `${JSON.stringify(bom, null, 2)}\n`);
}
