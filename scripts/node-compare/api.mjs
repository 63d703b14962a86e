// A minimal client for the cluster of a kubeconfig: requests and watches.
import http from "node:http";
import https from "node:https";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { KubeConfig } from "@kubernetes/client-node";

export async function connect(kubeconfig, patchType = "application/strategic-merge-patch+json") {
  const config = new KubeConfig();
  config.loadFromFile(kubeconfig);
  const { server } = config.getCurrentCluster();
  const transport = server.startsWith("https:") ? https : http;
  const options = {};
  await config.applyToHTTPSOptions(options);
  options.agent = new transport.Agent({ keepAlive: true });

  function open(method, path, body) {
    const type = method === "PATCH" ? patchType : "application/json";
    const payload = body ? JSON.stringify(body) : "";
    const headers = { ...options.headers, "content-type": type, "content-length": Buffer.byteLength(payload) };
    return new Promise((resolve, reject) => {
      transport
        .request(server + path, { ...options, method, headers }, resolve)
        .on("error", reject)
        .end(payload);
    });
  }

  /** Returns the status code and the text of any response. */
  async function send(method, path, body) {
    const response = await open(method, path, body);
    return { code: response.statusCode, text: await text(response) };
  }

  /** Returns the object of a successful response, and throws otherwise. */
  async function call(method, path, body) {
    const response = await send(method, path, body);
    if (response.code >= 300) throw new Error(`${method} ${path}: ${response.code} ${response.text}`);
    return JSON.parse(response.text);
  }

  /** Reports every change after `version`, and reconnects when the server ends the watch. Never resolves. */
  async function watch(path, version, onChange) {
    for (let last = version; ; await sleep(500)) {
      const response = await open("GET", `${path}?watch=true&allowWatchBookmarks=true&resourceVersion=${last}`);
      if (response.statusCode !== 200) throw new Error(`watch of ${path}: ${await text(response)}`);
      for await (const line of createInterface({ input: response })) {
        const { type, object } = JSON.parse(line);
        if (type === "ERROR") throw new Error(`watch of ${path}: ${object.message}`);
        last = object.metadata.resourceVersion;
        if (type !== "BOOKMARK") onChange(type, object);
      }
    }
  }

  return { send, call, watch };
}
