/** Applies kind's kubeadm patches, and lists the settings that result for a node. */
import { parse } from "yaml";
import { isRecord } from "../../../../api/machinery/exact.js";
import { splitDocuments } from "../../../../cluster/manifests/documents.js";
import { describeError, UserError } from "../../../../host/user-error.js";
import { applyJsonPatch } from "../../../../server/pipeline/patch/json-patch.js";
import { applyMergePatch } from "../../../../server/pipeline/patch/merge-patch.js";
import type { KubeadmPatches } from "../config.js";
import type { TranslationReport } from "./report.js";

type KubeadmDocument = Readonly<Record<string, unknown>>;

/** Which of the two kind uses depends on its own release, so patches for either are applied. */
const KUBEADM_VERSIONS = ["kubeadm.k8s.io/v1beta3", "kubeadm.k8s.io/v1beta4"];
const REGISTRATION = { nodeRegistration: { kubeletExtraArgs: {} } };

/** The documents that kind generates. `base` has the empty fields that a JSON patch can add to. */
const DOCUMENTS = {
  ClusterConfiguration: {
    apiVersions: KUBEADM_VERSIONS,
    base: {
      apiServer: { certSANs: [], extraArgs: {} },
      controllerManager: { extraArgs: {} },
      scheduler: { extraArgs: {} },
      networking: {},
    },
  },
  InitConfiguration: { apiVersions: KUBEADM_VERSIONS, base: REGISTRATION },
  JoinConfiguration: { apiVersions: KUBEADM_VERSIONS, base: REGISTRATION },
  KubeletConfiguration: { apiVersions: ["kubelet.config.k8s.io/v1beta1"], base: { evictionHard: {} } },
  KubeProxyConfiguration: { apiVersions: ["kubeproxy.config.k8s.io/v1alpha1"], base: { conntrack: {}, iptables: {} } },
};
type DocumentKind = keyof typeof DOCUMENTS;

export interface KubeadmPatch {
  /** Where the configuration has it. */
  readonly field: string;
  readonly kind: unknown;
  readonly apiVersion: unknown;
  apply(document: KubeadmDocument): KubeadmDocument;
}

function convertArgs(document: KubeadmDocument, convert: (args: unknown) => unknown): KubeadmDocument {
  const entries = Object.entries(document).map(([key, value]) => {
    if (key === "extraArgs" || key === "kubeletExtraArgs") return [key, convert(value)];
    return [key, isRecord(value) ? convertArgs(value, convert) : value];
  });
  return Object.fromEntries(entries);
}

// Flags are a map in v1beta3, and a list in v1beta4. kind merges both by name.
const toMap = (args: unknown): unknown =>
  Array.isArray(args) ? Object.fromEntries(args.map((arg) => [arg?.name, arg?.value ?? null])) : args;
const toList = (args: unknown): unknown => Object.entries(args ?? {}).map(([name, value]) => ({ name, value }));

function parsePatch(text: string, field: string): unknown {
  try {
    const options = { version: "1.1", uniqueKeys: false, prettyErrors: false, logLevel: "error" } as const;
    return JSON.parse(JSON.stringify(parse(splitDocuments(text)[0]?.text ?? "{}", options)));
  } catch (error) {
    throw new UserError(`${field}: invalid YAML: ${describeError(error)}`);
  }
}

/** Reads the patches of a cluster or a node, in the order in which kind applies them. */
export function readPatches(owner: KubeadmPatches, prefix: string): KubeadmPatch[] {
  const mergePatches = (owner.kubeadmConfigPatches ?? []).map((text, i): KubeadmPatch => {
    const field = `${prefix}kubeadmConfigPatches[${i}]`;
    const content = parsePatch(text, field);
    if (!isRecord(content))
      throw new UserError(`${field} must have keys and values, such as "kind: InitConfiguration"`);
    const { kind, apiVersion, metadata: _metadata, ...patch } = content;
    return { field, kind, apiVersion, apply: (document) => applyMergePatch(document, convertArgs(patch, toMap)) };
  });
  const jsonPatches = (owner.kubeadmConfigPatchesJSON6902 ?? []).map(({ group, version, kind, patch }, i) => {
    const field = `${prefix}kubeadmConfigPatchesJSON6902[${i}]`;
    const operations = parsePatch(patch || "[]", field);
    const apply = (document: KubeadmDocument): KubeadmDocument => {
      const target = version === "v1beta4" ? convertArgs(document, toList) : document;
      return convertArgs(applyJsonPatch(target, operations), toMap);
    };
    return { field, kind, apiVersion: group ? `${group}/${version}` : version, apply };
  });
  return [...mergePatches, ...jsonPatches];
}

/** The values of a patched document by their dotted paths. A translation takes those that it understands. */
export class KubeadmSettings {
  private readonly values = new Map<string, unknown>();

  constructor(
    readonly kind: DocumentKind,
    document: KubeadmDocument,
  ) {
    this.add(document, "");
  }

  private add(document: KubeadmDocument, prefix: string): void {
    for (const [key, value] of Object.entries(document)) {
      if (isRecord(value)) this.add(value, `${prefix}${key}.`);
      else if (value !== null) this.values.set(prefix + key, value);
    }
  }

  takeText(path: string): string | undefined {
    const value = this.values.get(path);
    return this.values.delete(path) ? String(value) : undefined;
  }

  takeList(path: string): readonly unknown[] | undefined {
    const value = this.values.get(path);
    if (!this.values.delete(path)) return undefined;
    if (!Array.isArray(value)) throw new UserError(`${this.kind}.${path} must be a list`);
    return value;
  }

  /** Takes the values whose paths have a prefix, and returns them by the rest of the path. */
  takeAll(prefix = ""): [path: string, text: string][] {
    const paths = [...this.values.keys()].filter((path) => path.startsWith(prefix));
    return paths.map((path) => [path.slice(prefix.length), this.takeText(path) ?? ""]);
  }
}

export class KubeadmPatcher {
  private readonly used = new Set<KubeadmPatch>();

  constructor(private readonly report: TranslationReport) {}

  settings(kind: DocumentKind, patches: readonly KubeadmPatch[]): KubeadmSettings {
    const { base, apiVersions } = DOCUMENTS[kind];
    let document: KubeadmDocument = structuredClone(base);
    for (const patch of patches) {
      if (patch.kind !== kind || (patch.apiVersion && !apiVersions.includes(String(patch.apiVersion)))) continue;
      this.used.add(patch);
      try {
        document = patch.apply(document);
      } catch (error) {
        this.report.refuse(patch.field, `mockube cannot apply it: ${describeError(error)}`);
      }
    }
    return new KubeadmSettings(kind, document);
  }

  /** Reports the patches that match no document that kubeadm reads, such as a worker's InitConfiguration. */
  reportUnused(patches: readonly KubeadmPatch[]): void {
    for (const patch of patches) if (!this.used.has(patch)) this.report.skip(`${patch.field} (as on kind)`);
  }
}
