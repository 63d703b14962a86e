// Plays a test suite's process with controller-runtime's envtest in it: makes its folders, starts both programs and
// polls them, says what there is, and waits. usage: node suite.mjs ASSETS CERTIFICATES FLAGS…; ends as a suite does
// when its stdin ends. Sources: pkg/envtest/server.go, pkg/internal/testing/{process,controlplane}.
import { execFileSync, spawn } from "node:child_process";
import { cpSync, mkdirSync, rmSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import net from "node:net";
import os from "node:os";
import path from "node:path";

const [, , assets, certificates, ...flags] = process.argv;
const folders = [];
/** Where a suite names the folders, they are its own to remove. */
const folder = () => {
  const made = path.join(os.tmpdir(), `k8s_test_framework_${process.pid}${folders.length}`);
  mkdirSync(made);
  folders.push(made);
  return made;
};
const data = process.env.DATA_DIR ?? folder();
const certs = folder();
cpSync(certificates, certs, { recursive: true });

const freePort = () =>
  new Promise((resolve) => {
    const server = net.createServer().listen(0, "127.0.0.1", () => {
      const { port } = server.address();
      server.close(() => resolve(port));
    });
  });
const answers = (client, url) =>
  new Promise((resolve) => {
    const asked = client.get(url, { rejectUnauthorized: false, agent: false }, (response) =>
      resolve(response.resume().statusCode === 200),
    );
    asked.on("error", () => resolve(false));
  });

/** As process.State has it: a group of its own, polled every 100 ms. */
async function start(name, args, client, health) {
  execFileSync(path.join(assets, name), ["--help"]);
  const child = spawn(path.join(assets, name), args, { detached: true, stdio: ["ignore", "inherit", "inherit"] });
  const ended = new Promise((resolve) => child.on("exit", (code, signal) => resolve(code ?? signal)));
  let over = false;
  void ended.then(() => {
    over = true;
  });
  while (!(await answers(client, health))) {
    if (over) {
      console.log(JSON.stringify({ failed: name, code: await ended }));
      break;
    }
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
  return {
    pid: child.pid,
    stop: () => {
      if (!over) process.kill(-child.pid, "SIGTERM");
      return ended;
    },
  };
}

const [client, peer, secure] = [await freePort(), await freePort(), await freePort()];
const store = `http://127.0.0.1:${client}`;
const etcd = await start(
  "etcd",
  [
    `--advertise-client-urls=${store}`,
    `--listen-client-urls=${store}`,
    `--listen-peer-urls=http://127.0.0.1:${peer}`,
    `--data-dir=${data}`,
  ],
  http,
  `${store}/health`,
);
const url = `https://127.0.0.1:${secure}`;
const server = await start(
  "kube-apiserver",
  [
    "--allow-privileged=true",
    "--authorization-mode=RBAC",
    "--bind-address=127.0.0.1",
    `--cert-dir=${certs}`,
    `--client-ca-file=${certs}/client-cert-auth-ca.crt`,
    "--disable-admission-plugins=ServiceAccount",
    `--etcd-servers=${store}`,
    `--secure-port=${secure}`,
    `--service-account-issuer=${url}/`,
    `--service-account-key-file=${certs}/sa-signer.crt`,
    `--service-account-signing-key-file=${certs}/sa-signer.key`,
    "--service-cluster-ip-range=10.0.0.0/24",
    ...flags,
  ],
  https,
  `${url}/healthz`,
);
console.log(JSON.stringify({ url, pids: [etcd.pid, server.pid], folders }));

process.stdin.resume().on("end", async () => {
  console.log(JSON.stringify({ codes: [await server.stop(), await etcd.stop()] }));
  for (const made of folders) rmSync(made, { recursive: true, force: true });
  process.exit();
});
