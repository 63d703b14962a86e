/** Finds mockube's description of an image. */

import { baseNameOf, type ImageReference, repositoryOf, taggedName } from "../../api/machinery/image-reference.js";
import { COMMANDS } from "../commands/index.js";
import type { FolderEntry } from "../files/layer.js";
import { memoizeRecent } from "../lib/text/memoize.js";
import { UNKNOWN_TAG } from "../servers/versions.js";
import { ALPINE, alpineSystem } from "./base/alpine.js";
import { BUSYBOX } from "./base/busybox.js";
import { DEBIAN, debianSystem } from "./base/debian.js";
import { unknownImageProgram } from "./base/missing-programs.js";
import { ALL_PACKAGES } from "./base/packages.js";
import { createProgramLayer, mergeLayers } from "./base/system.js";
import { UBUNTU } from "./base/ubuntu.js";
import { AGNHOST, SAMPLE_API_SERVER } from "./catalogue/agnhost.js";
import { BARE_IMAGES, DISTROLESS } from "./catalogue/bare.js";
import { CERTGEN } from "./catalogue/certgen.js";
import { DEMOS } from "./catalogue/demos.js";
import { GATEWAY_ECHO } from "./catalogue/gateway-echo.js";
import { HELLO_WORLD } from "./catalogue/hello-world.js";
import { HTTPD } from "./catalogue/httpd.js";
import { LANGUAGE_IMAGES } from "./catalogue/languages.js";
import { MONGO_IMAGES } from "./catalogue/mongo.js";
import { MYSQL_IMAGES } from "./catalogue/mysql.js";
import { NGINX } from "./catalogue/nginx.js";
import { PAUSE } from "./catalogue/pause.js";
import { POSTGRES_IMAGES } from "./catalogue/postgres.js";
import { markIncomplete, withUnsimulatedPrograms } from "./catalogue/present.js";
import { REDIS_IMAGES } from "./catalogue/redis.js";
import { STRESS } from "./catalogue/stress.js";
import { TOOLS } from "./catalogue/tools.js";
import { XTRABACKUP } from "./catalogue/xtrabackup.js";
import { type Image, type ImageCatalogue, nameSuffixes } from "./image.js";

const CATALOGUE: ImageCatalogue = {
  // Operating systems
  ...ALPINE,
  ...BUSYBOX,
  ...DEBIAN,
  ...UBUNTU,
  // Web servers
  ...HTTPD,
  ...NGINX,
  // Databases
  ...MONGO_IMAGES,
  ...MYSQL_IMAGES,
  ...POSTGRES_IMAGES,
  ...REDIS_IMAGES,
  // Other images
  ...AGNHOST,
  ...BARE_IMAGES,
  ...CERTGEN,
  ...DEMOS,
  ...GATEWAY_ECHO,
  ...HELLO_WORLD,
  ...LANGUAGE_IMAGES,
  ...PAUSE,
  ...SAMPLE_API_SERVER,
  ...STRESS,
  ...TOOLS,
  ...XTRABACKUP,
};

/**
 * An unknown image named after one of these tools runs that tool. Ambiguous names are omitted: `example.com/echo` is
 * probably a server.
 */
const SYSTEM_TOOLS = /^(?:curl|dig|jq|nc|nslookup|telnet|wget)$/;
/** An unknown image named after one of these database clients gets the files of the image that contains the client. */
const CLIENTS: Readonly<Record<string, string>> = {
  mongosh: "library/mongo",
  psql: "library/postgres",
  "redis-cli": "library/redis",
};

const baseSystem = memoizeRecent((kind): FolderEntry => {
  if (kind === "alpine") return alpineSystem("", {}, ["sh", "ash", "bash"], ALL_PACKAGES);
  const debian = debianSystem("", {}, ALL_PACKAGES);
  // In an unknown image, `sh` could be dash, ash or bash. Use ash, which is the most compatible with all three.
  return kind === "debian" ? debian : mergeLayers(debian, createProgramLayer({ sh: COMMANDS.ash }, "bin"));
});

function guessDistribution(imageName: string): "alpine" | "debian" | "unknown" {
  if (imageName.includes("alpine")) return "alpine";
  return /debian|ubuntu|buster|bullseye|bookworm|trixie/.test(imageName) ? "debian" : "unknown";
}

/** Builds the fallback for an image that mockube does not know. Its entry point is named after the image. */
function unknownImage(reference: ImageReference): Image {
  const program = baseNameOf(reference);
  const system = baseSystem(guessDistribution(taggedName(reference)));
  const image = { entrypoint: [program], runsArguments: true, isUnknown: true } as const;
  if (SYSTEM_TOOLS.test(program)) return { ...image, layer: system };
  if (Object.hasOwn(CLIENTS, program)) {
    const { layer, hasOwnWireProtocol } = CATALOGUE[CLIENTS[program]]("latest", false);
    return { ...image, layer, ...(hasOwnWireProtocol && { hasOwnWireProtocol }) };
  }
  return {
    ...image,
    layer: mergeLayers(system, createProgramLayer({ [program]: unknownImageProgram })),
    unsimulatedPrograms: new Set([program]),
  };
}

/** Finds an image by its repository, or by a suffix of that. Undefined if it is unknown. */
function lookUp(reference: ImageReference): Image | undefined {
  const hasDigest = reference.digest !== undefined;
  const { tag = hasDigest ? UNKNOWN_TAG : "latest" } = reference;
  const path = repositoryOf(reference);
  const name = nameSuffixes(path).find((suffix) => Object.hasOwn(CATALOGUE, suffix));
  if (name !== undefined) return withUnsimulatedPrograms(CATALOGUE[name](tag, hasDigest), name);
  return path.includes("/distroless/") ? DISTROLESS : undefined;
}

/** The cache is cleared at this size, which is more images than a cluster uses at a time. */
const MAX_CACHED_IMAGES = 500;
const cache = new Map<string, Image>();

/**
 * Returns the simulated image for a name. It is cached, so that all containers and clusters share its immutable files.
 */
export function imageOf(reference: ImageReference): Image {
  const name = taggedName(reference);
  let image = cache.get(name);
  if (!image) {
    if (cache.size === MAX_CACHED_IMAGES) cache.clear();
    image = lookUp(reference) ?? markIncomplete(unknownImage(reference));
    cache.set(name, image);
  }
  return image;
}
