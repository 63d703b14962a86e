/** Finds the databases of a workload whose image shows their version, and whose data is on a volume. Pure. */
import { posix } from "node:path";
import type { Container, PodSpec } from "../../api/kinds/schema/api/core.v1.js";
import { baseNameOf, type ImageReference, parseReference } from "../../api/machinery/image-reference.js";
import { findDatabaseImage } from "../../diagnosis/containers/database-images.js";
import {
  findDataDirectory,
  findInnermostMount,
  findServerDirectory,
  toAbsolute,
} from "../../diagnosis/containers/server-directory.js";
import type { ConfigLookup } from "../../kubelet/pod/start-inputs.js";
import { type DatabaseProduct, type DatabaseRelease, isKnownMajor } from "../../simulation/images/data-formats.js";
import type { StockedDatabase } from "./record.js";

interface DatabaseFamily {
  readonly product: DatabaseProduct;
  /** The last part of the names of the official image, and of those that are built on the same server. */
  readonly names: RegExp;
  /** The official image whose data directory the others have by default. */
  readonly model: string;
  readonly bitnamiDirectory: string;
}

const POSTGRES: DatabaseFamily = {
  product: "postgres",
  names: /^(postgres|postgresql(-repmgr)?|postgis)$/,
  model: "postgres:17",
  bitnamiDirectory: "/bitnami/postgresql/data",
};

const FAMILIES: readonly DatabaseFamily[] = [
  POSTGRES,
  {
    product: "mysql",
    names: /^(mysql(-server)?|percona-server)$/,
    model: "mysql",
    bitnamiDirectory: "/bitnami/mysql/data",
  },
  { product: "mariadb", names: /^mariadb(-galera)?$/, model: "mariadb", bitnamiDirectory: "/bitnami/mariadb/data" },
  {
    product: "mongo",
    names: /^(mongo|mongodb(-sharded|-community-server)?|percona-server-mongodb)$/,
    model: "mongo",
    bitnamiDirectory: "/bitnami/mongodb/data/db",
  },
  { product: "redis", names: /^redis(-cluster)?$/, model: "redis", bitnamiDirectory: "/bitnami/redis/data" },
];

/** An extension has a version of its own, and names the server's like this: `0.8.0-pg16`. */
const POSTGRES_IN_TAG = /(?:^|-)pg(\d+)(?:$|[-.])/;
const CONVERSION = /upgrade|migrat/i;

function identify(reference: ImageReference, isOfficial: boolean): [DatabaseFamily, DatabaseRelease] | undefined {
  const { tag = "" } = reference;
  const embedded = POSTGRES_IN_TAG.exec(tag)?.[1];
  const family = embedded ? POSTGRES : FAMILIES.find(({ names }) => names.test(baseNameOf(reference)));
  const version = embedded ?? /^\d+(\.\d+){0,2}/.exec(tag)?.[0];
  if (!family || !version) return undefined;
  const release = { product: family.product, version };
  // Somebody's own image may count its own versions.
  return isOfficial || isKnownMajor(release) ? [family, release] : undefined;
}

function findVariantDirectory(spec: PodSpec, container: Container, family: DatabaseFamily, find: ConfigLookup) {
  const model = findDatabaseImage(family.model);
  const hasBitnamiLayout = findInnermostMount(container, family.bitnamiDirectory) !== undefined;
  const layout = model && hasBitnamiLayout ? { ...model, dataDirectory: family.bitnamiDirectory } : model;
  return layout && findDataDirectory(spec, container, layout, find);
}

/** mockube does not run such a container's program, so only its words show what it is for. */
export function speaksOfConversion({ name, image = "", command = [], args = [] }: Container): boolean {
  return [name, image, ...command, ...args].some((word) => CONVERSION.test(word));
}

type Database = Omit<StockedDatabase, "disks">;

function findDatabase(spec: PodSpec, container: Container, find: ConfigLookup): Database | undefined {
  const { name, image = "", volumeMounts = [] } = container;
  const reference = parseReference(image);
  // A string is the error message for an invalid reference.
  if (typeof reference === "string") return undefined;
  const isOfficial = findDatabaseImage(image) !== undefined;
  const [family, release] = identify(reference, isOfficial) ?? [];
  if (!family || !release) return undefined;

  const directory = isOfficial
    ? findServerDirectory(spec, container, find)?.directory
    : findVariantDirectory(spec, container, family, find);
  const mount = directory && findInnermostMount(container, directory);
  if (!mount) return undefined;
  const { subPath = "", subPathExpr } =
    volumeMounts.find(({ mountPath }) => toAbsolute(mountPath) === mount.path) ?? {};
  const preparers = (spec.initContainers ?? []).filter((init) =>
    init.volumeMounts?.some((each) => each.name === mount.name),
  );
  return {
    container: name,
    image,
    release,
    isOfficial,
    volume: mount.name,
    folder: posix.join("/", subPathExpr ?? subPath, posix.relative(mount.path, directory)),
    converters: preparers.filter(speaksOfConversion).map((init) => `init container ${init.name}`),
  };
}

/** A sidecar with the server's image and mount, such as one for backups, is no second database. */
export function findDatabases(spec: PodSpec, find: ConfigLookup): Database[] {
  const databases = spec.containers.flatMap((container) => findDatabase(spec, container, find) ?? []);
  const groups = Map.groupBy(databases, ({ volume, folder }) => volume + folder);
  return [...groups.values()].map(([first]) => first);
}
