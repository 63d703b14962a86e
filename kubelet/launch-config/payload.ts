/**
 * The files of configMap, secret, downwardAPI and projected volumes. Sources:
 * pkg/volume/{configmap,secret,downwardapi,projected} MakePayload, CollectData, collectData.
 */
import { posix } from "node:path";
import type {
  ConfigMapProjection,
  DownwardAPIVolumeFile,
  Volume,
  VolumeProjection,
} from "../../api/kinds/schema/api/core.v1.js";
import type { ObjectMeta, Pod } from "../../client/api.js";
import type { VolumeFile } from "../../containers/contract/index.js";
import { type ProjectionEntry, projectionId } from "../certificates/sources.js";
import type { ConfigKind, ConfigLookup, ConfigObject } from "../pod/start-inputs.js";
import { metadataField, resourceField } from "./fields.js";
import type { DependencyReader } from "./live-files.js";
import type { PodEnvironment } from "./pod-environment.js";

/**
 * The inputs from which a volume's files are built. They show either the current state, or the state when the container
 * started.
 */
export interface VolumeFileSources {
  readonly podEnv: PodEnvironment;
  /** Finds a ConfigMap or Secret. */
  readonly configObject: ConfigLookup;
  /** Returns the pod's metadata. */
  metadata(): ObjectMeta;
  /** Returns the PEM text of a projected trust bundle or pod certificate. */
  pem(entry: ProjectionEntry): string | undefined;
}

/** The file mode that the API server sets if a volume has no `defaultMode`. */
const DEFAULT_MODE = 0o644;
const DEFAULT_TOKEN_LIFETIME_SECONDS = 3600;

/** The mode and owner that a volume, or one of its items, requests. */
interface FileAttributes {
  readonly mode: number;
  readonly uid?: number;
}

/** Applies an item's own mode and user over the volume's defaults. Source: pkg/volume/util ResolvesFsUser. */
function attributesOf(item: { mode?: number; user?: number }, defaults: FileAttributes): FileAttributes {
  const uid = item.user ?? defaults.uid;
  return { mode: item.mode ?? defaults.mode, ...(uid === undefined ? {} : { uid }) };
}

type ContentsByKey = Map<string, string | Uint8Array>;

function decodeContents(kind: ConfigKind, { data = {}, binaryData = {} }: ConfigObject): ContentsByKey {
  const contents: ContentsByKey = new Map();
  for (const [key, value] of Object.entries<string>(binaryData)) contents.set(key, Buffer.from(value, "base64"));
  for (const [key, value] of Object.entries<string>(data)) {
    contents.set(key, kind === "Secret" ? Buffer.from(value, "base64") : value);
  }
  return contents;
}

/** Builds the files for a ConfigMap or Secret. Returns undefined if a required key is missing. */
function objectFiles(
  contents: ContentsByKey,
  { items = [], optional }: ConfigMapProjection,
  defaults: FileAttributes,
): VolumeFile[] | undefined {
  if (items.length === 0) return [...contents].map(([path, content]) => ({ path, content, ...defaults }));
  const files: VolumeFile[] = [];
  for (const item of items) {
    const content = contents.get(item.key);
    if (content !== undefined) files.push({ path: item.path, content, ...attributesOf(item, defaults) });
    else if (!optional) return undefined;
  }
  return files;
}

function downwardApiFile(
  { podEnv, metadata }: VolumeFileSources,
  read: DependencyReader,
  { path, fieldRef, resourceFieldRef, ...item }: DownwardAPIVolumeFile,
  defaults: FileAttributes,
): VolumeFile {
  const file = (content: string): VolumeFile => ({
    path: posix.normalize(path),
    content,
    ...attributesOf(item, defaults),
  });
  if (fieldRef) return file(metadataField(read(metadata), fieldRef.fieldPath));
  const spec = read(() => podEnv.pod().spec);
  const containers = [...spec.containers, ...(spec.initContainers ?? [])];
  const container = containers.find(({ name }) => name === resourceFieldRef?.containerName);
  const allocatable = read(() => podEnv.node()?.status?.allocatable);
  return file(resourceFieldRef && container ? resourceField(resourceFieldRef, container, allocatable) : "");
}

/**
 * The owner of service account tokens; undefined if the pod's containers run as different users. Source:
 * pkg/volume/util FsUserFrom.
 */
function tokenOwner({ spec }: Pod): number | undefined {
  const containers = [...(spec.initContainers ?? []), ...spec.containers, ...(spec.ephemeralContainers ?? [])];
  const users = new Set(
    containers.map((container) => container.securityContext?.runAsUser ?? spec.securityContext?.runAsUser),
  );
  return users.size === 1 ? [...users][0] : undefined;
}

/**
 * Builds the file for a token, key or trust bundle. The file gets mode 0600 if it has an owner, which by default is the
 * `runAsUser` that all containers share, or if the pod has an fsGroup.
 */
function credentialFile(pod: Pod, path: string, content: string, requested: FileAttributes): VolumeFile {
  const uid = requested.uid ?? tokenOwner(pod);
  const isPrivate = uid !== undefined || pod.spec.securityContext?.fsGroup !== undefined;
  return { path, content, mode: isPrivate ? 0o600 : requested.mode, ...(uid === undefined ? {} : { uid }) };
}

function certificateFiles(
  pod: Pod,
  { clusterTrustBundle, podCertificate }: VolumeProjection,
  pem: string,
  defaults: FileAttributes,
): VolumeFile[] {
  const requested = attributesOf(podCertificate ?? clusterTrustBundle ?? {}, defaults);
  const fileIfRequested = (path: string | undefined, content: string): VolumeFile[] =>
    path ? [credentialFile(pod, posix.normalize(path), content, requested)] : [];
  if (!podCertificate) return fileIfRequested(clusterTrustBundle?.path, pem);
  // The PEM text has the private key first, and then the certificate chain.
  const chainStart = pem.indexOf("-----BEGIN CERTIFICATE-----");
  return [
    ...fileIfRequested(podCertificate.credentialBundlePath, pem),
    ...fileIfRequested(podCertificate.keyPath, pem.slice(0, chainStart)),
    ...fileIfRequested(podCertificate.certificateChainPath, pem.slice(chainStart)),
  ];
}

/**
 * Builds a volume's files. Returns undefined if a required source is missing. Inputs that can change are fetched
 * through `read`, so that the caller can track them.
 */
export function buildVolumeFiles(
  volume: Volume,
  sources: VolumeFileSources,
  read: DependencyReader,
): readonly VolumeFile[] | undefined {
  const { podEnv, configObject } = sources;
  const { configMap, secret, downwardAPI, projected } = volume;
  const { defaultMode, defaultUser } = configMap ?? secret ?? downwardAPI ?? projected ?? {};
  const defaults = attributesOf({ mode: defaultMode, user: defaultUser }, { mode: DEFAULT_MODE });
  const projectObject = (kind: ConfigKind, source: ConfigMapProjection): VolumeFile[] | undefined => {
    const object = read(() => configObject(kind, source.name ?? ""));
    if (object) return objectFiles(decodeContents(kind, object), source, defaults);
    return source.optional ? [] : undefined;
  };

  const tokenFiles = ({
    path,
    audience,
    user,
    expirationSeconds = DEFAULT_TOKEN_LIFETIME_SECONDS,
  }: NonNullable<VolumeProjection["serviceAccountToken"]>): VolumeFile[] => {
    const content = read(() => podEnv.getToken?.(audience || undefined, expirationSeconds));
    return content === undefined ? [] : [credentialFile(podEnv.pod(), path, content, attributesOf({ user }, defaults))];
  };

  const projectSource = (source: VolumeProjection, index = 0): readonly VolumeFile[] | undefined => {
    if (source.configMap) return projectObject("ConfigMap", source.configMap);
    if (source.secret) return projectObject("Secret", source.secret);
    if (source.serviceAccountToken) return tokenFiles(source.serviceAccountToken);
    if (podEnv.certificates && (source.clusterTrustBundle || source.podCertificate)) {
      const pem = read(() => sources.pem([projectionId(volume.name, index), source]));
      return pem === undefined ? undefined : certificateFiles(podEnv.pod(), source, pem, defaults);
    }
    return source.downwardAPI?.items?.map((item) => downwardApiFile(sources, read, item, defaults)) ?? [];
  };

  // Treat a volume that is not projected as a projection with a single source.
  const onlySource: VolumeProjection = {
    configMap,
    downwardAPI,
    secret: secret && { ...secret, name: secret.secretName },
  };
  const filesBySource = projected ? (projected.sources ?? []).map(projectSource) : [projectSource(onlySource)];
  if (filesBySource.includes(undefined)) return undefined;

  // Of two files with the same path, the later source wins.
  const allFiles = filesBySource.flatMap((files) => files ?? []);
  const fileByPath = new Map(allFiles.map((file) => [file.path, file]));
  return [...fileByPath.values()];
}
