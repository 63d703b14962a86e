import { assertMatch, freePort, until } from "../harness.mjs";
import { deployment, NGINX, TICKER, versionIn } from "../objects.mjs";

/** nginx with a page that its start writes. */
const web = (text) =>
  deployment("web", 1, {
    ...NGINX,
    command: ["sh", "-c", `echo ${text} > /usr/share/nginx/html/index.html; exec nginx -g 'daemon off;'`],
  });

export default {
  title: "Tilt",
  does: "`tilt up` reapplies a manifest on every change, follows logs and moves a port forward to the new pod. No image is built.",
  needs: ["tilt"],
  version: async (harness) => versionIn(await harness.run("tilt version")),

  async prepare(harness) {
    const [own, port] = [await freePort(), await freePort()];
    harness.write("web.yaml", web("first"));
    harness.write("ticker.yaml", deployment("ticker", 1, TICKER));
    harness.write(
      "Tiltfile",
      `allow_k8s_contexts(k8s_context())\nk8s_yaml(["web.yaml", "ticker.yaml"])\nk8s_resource("web", port_forwards="${port}:80")\n`,
    );
    const tilt = harness.background("tilt", `tilt up --stream --port ${own}`, {
      TILT_DISABLE_ANALYTICS: "1",
      DO_NOT_TRACK: "1",
    });
    return { tilt, own, port };
  },

  async round(harness, round, { tilt, own, port }) {
    const from = tilt.output.length;
    harness.write("web.yaml", web(`round-${round}`));
    await until(async () =>
      assertMatch(await (await fetch(`http://localhost:${port}`)).text(), new RegExp(`round-${round}\\b`)),
    );
    await harness.run(`tilt wait --port ${own} --for=condition=Ready uiresource/web uiresource/ticker --timeout=280s`);
    await until(() => assertMatch(tilt.output.slice(from), /tick \d+/));
  },
};
