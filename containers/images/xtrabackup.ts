/**
 * The image with which the tutorial for a replicated MySQL copies data. The simulated MySQL holds none, so its backups
 * are empty.
 */
import type { Program } from "../program.js";
import { readOptions } from "../shell/options.js";
import { ncat } from "../shell/system/ncat.js";
import { debianSystem } from "./debian.js";
import type { Image, ImageCatalogue } from "./image.js";
import { mysqlClient } from "./mysql.js";
import { skipped } from "./simulated.js";
import { installed, layers } from "./system.js";

/** Unpacks an empty backup. */
const xbstream: Program = async ({ args, stdin, stderr }) => {
  readOptions(args, "x,extract c,create v,verbose C,directory: p,parallel: --decompress");
  if (!(await stdin.read())) return 0;
  await stderr.write("mockube simulates xbstream, which unpacks only empty backups\n");
  return 1;
};

const image = (): Image => ({
  command: ["xtrabackup"],
  layer: layers(debianSystem(), installed({ mysql: mysqlClient, ncat, xbstream, xtrabackup: skipped }, "bin")),
});

export const XTRABACKUP: ImageCatalogue = { "google-samples/xtrabackup": image, "percona/percona-xtrabackup": image };
