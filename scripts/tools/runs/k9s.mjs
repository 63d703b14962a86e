import { assertMatch, freePort, until } from "../harness.mjs";
import { deployment, EXAMPLE, TICKER, versionIn } from "../objects.mjs";

const VIEWS = {
  nodes: /node-0/,
  pvc: /data-web-0/,
  services: /nginx/,
  events: /pod\//,
  pulses: /Deployments/,
  "xray sts": /web-0/,
};

export default {
  title: "k9s",
  does: "Lists seven kinds, and opens pulses and xray. Follows logs, describes a pod, opens a shell, forwards a port, and scales and restarts a Deployment.",
  needs: ["k9s", "tmux"],
  version: async (harness) => versionIn(await harness.run("k9s version --short")),

  async prepare(harness) {
    await harness.run(`kubectl apply -f ${EXAMPLE}`);
    await harness.apply(deployment("ticker", 1, TICKER));
    await harness.run("kubectl rollout status statefulset/web");
    harness.write(".config/k9s/config.yaml", { k9s: { skipLatestRevCheck: true } });
    const tmux = (...args) => harness.run(["tmux", "-S", harness.file("tmux"), ...args]);
    await tmux("new-session", "-d", "-x", "170", "-y", "45", "k9s -n default");
    harness.atEnd(() => tmux("kill-server").catch(() => {}));
    /** Presses the keys, and waits until the screen matches. */
    const press = async (keys, pattern) => {
      if (keys.length > 0) await tmux("send-keys", ...keys);
      return until(async () => assertMatch(await tmux("capture-pane", "-p"), pattern));
    };
    await press([], /web-2/);
    return press;
  },

  async round(harness, round, press) {
    const open = async (view, pattern) => {
      await press([":"], /🐶>/);
      return press([view, "Enter"], new RegExp(`^(?![^]*🐶>)[^]*${pattern.source}`));
    };
    for (const [view, pattern] of Object.entries(VIEWS)) await open(view, pattern);

    await open("deployments /ticker", /ticker +\d/);
    const replicas = 1 + (round % 2);
    await press(["s"], /Replicas:/);
    await press(["C-u", String(replicas), "Enter", "Enter"], new RegExp(`ticker +${replicas}/${replicas}`));
    await press(["l"], /tick \d+/);
    await press(["Escape"], /ticker +\d/);
    await press(["r"], /Restart deployment/i);
    await press(["Tab", "Enter"], /^(?![\s\S]*Restart deployment)/i);
    await harness.shows(
      "kubectl get deployment ticker -o jsonpath={.metadata.annotations}",
      new RegExp(`revision":"${round + 1}"`),
    );

    // the columns of processor and memory have numbers
    await open("pods /web-0", /web-0 .*Running +0 +\d+ /);
    await press(["d"], /Controlled By: +StatefulSet\/web/);
    await press(["Escape"], /web-0 .*Running/);
    await press(["s"], /K9s-Shell[\s\S]*[#$]/);
    await press(
      [`echo round-$((${round} + 1000)) > /usr/share/nginx/html/index.html; echo written-$?`, "Enter"],
      /written-0/,
    );
    await press(["exit", "Enter"], /web-0 .*Running/);
    const port = await freePort();
    await press(["F"], /Local Port:/);
    await press(["Tab", "C-u", String(port), "Tab", "Tab", "Enter"], /web-0 +Ⓕ/);
    await until(async () =>
      assertMatch(await (await fetch(`http://localhost:${port}`)).text(), new RegExp(`round-${round + 1000}`)),
    );
    await open("portforwards", new RegExp(String(port)));
    await press(["C-d"], /Delete/);
    await press(["Tab", "Enter"], new RegExp(`^(?![^]*localhost:${port})`));
  },
};
