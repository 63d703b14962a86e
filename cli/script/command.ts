#!/usr/bin/env node
/** The start of the `mockube` program. The command itself is in main.ts. This file is built as CommonJS, which Node loads faster than an ES module. */
import { writeSync } from "node:fs";
import { isNodeTooOld, unsupportedNodeMessage } from "../../cluster/node-version.js";
import { load, runLight } from "./load.js";

const [, , name, ...words] = process.argv;

/** These commands run a cluster in this process, and load the package's full script. The others load a smaller script, which starts faster. */
const runsCluster = ["up", "exec", "nodes", "class", "etcd"].includes(name) || (name === "lab" && ["start", "test"].includes(words[0]));

function run(): void {
  if (runsCluster) load(import.meta.url).command();
  else runLight(import.meta.url);
}

if (isNodeTooOld(process.versions.node)) {
  // not with print.ts, whose imports an old Node may lack
  writeSync(process.stderr.fd, `${unsupportedNodeMessage(process.versions.node)}\n`);
  process.exit(1);
}

// the two programs that envtest starts answer before the script is loaded
if (name === "kube-apiserver") void import("../envtest/apiserver.js").then(({ runApiServer }) => runApiServer(words));
else if (name === "etcd")
  void import("../envtest/etcd.js").then(async ({ beginEtcd }) => {
    await beginEtcd(words);
    run();
  });
else run();
