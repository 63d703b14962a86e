// Writes the licences of the packages in dist/, and a bill of materials in the CycloneDX format.
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";

const kubernetes = JSON.parse(readFileSync(new URL("../api/kinds/schema/facts.json", import.meta.url), "utf8")).version;

/** Parts of dist/ that are not npm packages. */
const OTHERS = [
  {
    name: "kubernetes",
    version: kubernetes.slice(1),
    license: "Apache-2.0",
    purl: `pkg:golang/k8s.io/kubernetes@${kubernetes}`,
    text: "The names, types and descriptions of the API (descriptions.json, and within the programs) are those of Kubernetes.\nCopyright The Kubernetes Authors. Licensed under the Apache License, Version 2.0: see LICENSE.",
  },
];

/** The folders of the packages whose files esbuild has bundled. */
const foldersOf = (metafiles) =>
  new Set(
    metafiles
      .flatMap(({ inputs }) => Object.keys(inputs))
      .flatMap((file) => /^(.*node_modules\/(?:@[^/]+\/)?[^/]+)\//.exec(file)?.[1] ?? []),
  );

const purlOf = (name, version) => `pkg:npm/${name.replace("@", "%40")}@${version}`;

function packageIn(folder) {
  const { name, version, license } = JSON.parse(readFileSync(path.join(folder, "package.json"), "utf8"));
  const texts = readdirSync(folder).filter((file) => /^(licen[cs]e|copying|notice)/i.test(file));
  const text = texts.map((file) => readFileSync(path.join(folder, file), "utf8").trim()).join("\n\n");
  return { name, version, license, purl: purlOf(name, version), text: text || `Licence: ${license}` };
}

/**
 * Finds a package that npm installs next to mockube. If npm has left it out on this machine, package-lock.json
 * describes it.
 */
function externalPackage(name, root) {
  const folder = path.join(root, "node_modules", name);
  if (existsSync(folder)) return packageIn(folder);
  const { version, license } = JSON.parse(readFileSync(path.join(root, "package-lock.json"), "utf8")).packages[
    `node_modules/${name}`
  ];
  return { name, version, license, purl: purlOf(name, version), text: `Licence: ${license}` };
}

const componentOf = ({ name, version, license, purl }) => ({
  type: "library",
  name,
  version,
  purl,
  "bom-ref": purl,
  licenses: [/ (AND|OR) /.test(license) ? { expression: license } : { license: { id: license } }],
});

/** `beside`: packages that npm installs next to mockube, because they cannot be bundled. */
export function writeThirdPartyNotices(metafiles, { root, outdir, beside }) {
  const bundledFolders = [...foldersOf(metafiles)]
    .map((folder) => path.join(root, folder))
    .filter((folder) => existsSync(folder));
  const all = [...bundledFolders.map(packageIn), ...beside.map((name) => externalPackage(name, root)), ...OTHERS].sort(
    (a, b) => (a.purl < b.purl ? -1 : 1),
  );
  const rule = "-".repeat(80);
  writeFileSync(
    `${outdir}/THIRD-PARTY-LICENSES.txt`,
    `Third-party software in mockube, and its licences.\n\n${all.map(({ name, version, license, text }) => `${rule}\n${name} ${version} (${license})\n${rule}\n\n${text}\n`).join("\n")}`,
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
