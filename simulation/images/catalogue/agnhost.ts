/** The image of Kubernetes' own tests. Source: test/images/agnhost. */

import { ProcessEnded } from "../../errors.js";
import { executable, file, folder, link } from "../../files/layer.js";
import type { Program } from "../../kernel/program.js";
import { useGoResolver } from "../../lib/dns/failures.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { LOCALHOST_TLS_FILES } from "../../servers/agnhost/certificate.js";
import {
  connect,
  dnsServerList,
  dnsSuffix,
  entrypointTester,
  etcHosts,
  logsGenerator,
  pause,
} from "../../servers/agnhost/commands.js";
import { crdConversionWebhook } from "../../servers/agnhost/conversion.js";
import { portForwardTester, tcpReset } from "../../servers/agnhost/forwarding.js";
import { guestbook } from "../../servers/agnhost/guestbook.js";
import { grpcHealthChecking } from "../../servers/agnhost/health.js";
import { mounttest } from "../../servers/agnhost/mounttest.js";
import { mtlsClient, mtlsServer } from "../../servers/agnhost/mtls.js";
import { netexec } from "../../servers/agnhost/netexec.js";
import { nettest } from "../../servers/agnhost/nettest.js";
import {
  type AgnhostCommand,
  fakeGitServer,
  liveness,
  porter,
  serveHostname,
  testWebserver,
} from "../../servers/agnhost/servers.js";
import { inClusterClient, issuerDiscovery } from "../../servers/agnhost/service-account.js";
import { webhook } from "../../servers/agnhost/webhook/index.js";
import { FlagError } from "../../servers/go/flags.js";
import { sampleApiServer } from "../../servers/sample-apiserver/index.js";
import { alpineSystem } from "../base/alpine.js";
import { debianSystem } from "../base/debian.js";
import { unsimulatedProgram } from "../base/missing-programs.js";
import { mergeLayers } from "../base/system.js";
import type { Image, ImageCatalogue } from "../image.js";
import { coredns } from "./coredns.js";

/** Prints the effective UID, to test whether no_new_privs has blocked the setuid bit. */
const nonewprivs: Program = ({ files, stdout }) => writeAndReturn(stdout, `Effective uid: ${files.user.uid}\n`);

const COMMANDS: Readonly<Record<string, AgnhostCommand>> = {
  connect,
  "crd-conversion-webhook": crdConversionWebhook,
  "dns-server-list": dnsServerList,
  "dns-suffix": dnsSuffix,
  "entrypoint-tester": entrypointTester,
  "etc-hosts": etcHosts,
  "fake-gitserver": fakeGitServer,
  "grpc-health-checking": grpcHealthChecking,
  guestbook,
  inclusterclient: inClusterClient,
  liveness,
  "logs-generator": logsGenerator,
  mounttest,
  mtlsclient: mtlsClient,
  mtlsserver: mtlsServer,
  netexec,
  nettest,
  nonewprivs,
  pause,
  "port-forward-tester": portForwardTester,
  porter,
  "serve-hostname": serveHostname,
  "tcp-reset": tcpReset,
  "test-service-account-issuer-discovery": issuerDiscovery,
  "test-webserver": testWebserver,
  webhook,
};
/**
 * The agnhost commands that are not simulated, because they need the API server or a feature that mockube's containers
 * lack.
 */
const UNSIMULATED_COMMANDS = new Set([
  "audit-proxy",
  "external-metrics-server",
  "fake-registry-server",
  "mtls-client",
  "mtls-server",
  "net",
  "no-snat-test",
  "no-snat-test-proxy",
  "podcertificatesigner",
  "resource-consumer-controller",
  "stress",
]);

const agnhost: Program = async (process) => {
  const [, name = "", ...args] = process.args;
  if (UNSIMULATED_COMMANDS.has(name)) return unsimulatedProgram(process);
  useGoResolver(process);
  try {
    if (Object.hasOwn(COMMANDS, name)) return await COMMANDS[name](process, args);
    await process.stderr.write(`Error: unknown command "${name}" for "app"\nRun 'app --help' for usage.\n`);
  } catch (error) {
    if (error instanceof ProcessEnded || !(error instanceof FlagError)) throw error;
    await process.stderr.write(`Error: ${error.message}\n`);
  }
  return 1;
};

const ACCOUNTS = {
  users: ["user-defined-in-image:x:1000:1000::/home/user-defined-in-image:/bin/sh"],
  groups: ["user-defined-in-image:x:1000:", "group-defined-in-image:x:50000:user-defined-in-image"],
};

const createAgnhostImage = (): Image => ({
  entrypoint: ["/agnhost"],
  command: ["pause"],
  layer: mergeLayers(
    alpineSystem("3.23", ACCOUNTS, ["sh", "ash", "bash"], ["bind-tools", "curl", "iproute2", "netcat-openbsd"]),
    folder({
      agnhost: executable(agnhost),
      coredns: executable(coredns),
      "agnhost-2": link("agnhost"),
      ...LOCALHOST_TLS_FILES,
      uploads: folder({}),
    }),
  ),
});

/** Creates the kitten or nautilus image, which is agnhost serving a picture. */
const createPetImage = (name: string): Image => {
  const picture = `${name}.jpg`;
  // The picture is an empty JPEG, with only the start and end markers.
  const html = folder({
    [picture]: file(Uint8Array.of(0xff, 0xd8, 0xff, 0xd9)),
    "data.json": file(`{\n  "image": "${picture}"\n}\n`),
  });
  const base = createAgnhostImage();
  return { ...base, command: ["test-webserver"], layer: mergeLayers(base.layer, html) };
};

/** Creates the image whose only program, `nnp`, has the setuid and setgid bits. */
function createNoNewPrivsImage(): Image {
  const bin = folder({ nnp: { ...executable(nonewprivs), mode: 0o6755 } });
  return {
    command: ["nnp"],
    layer: mergeLayers(alpineSystem("3.22"), folder({ usr: folder({ local: folder({ bin }) }) })),
  };
}

export const AGNHOST: ImageCatalogue = {
  "e2e-test-images/agnhost": createAgnhostImage,
  "e2e-test-images/kitten": () => createPetImage("kitten"),
  "e2e-test-images/nautilus": () => createPetImage("nautilus"),
  "e2e-test-images/nonewprivs": createNoNewPrivsImage,
  "e2e-test-images/nonroot": () => ({ command: ["bash"], layer: debianSystem("12"), uid: 1234 }),
};

export const SAMPLE_API_SERVER: ImageCatalogue = {
  "e2e-test-images/sample-apiserver": () => ({
    entrypoint: ["/sample-apiserver"],
    layer: mergeLayers(debianSystem("12"), folder({ "sample-apiserver": executable(sampleApiServer) })),
  }),
};
