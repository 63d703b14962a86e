import { assertMatch } from "../harness.mjs";
import { deployment, versionIn } from "../objects.mjs";

export default {
  title: "kube-capacity",
  does: "Sums requests and usage by node, pod and container while a Deployment scales up and down.",
  needs: ["kube-capacity"],
  version: async (harness) => versionIn(await harness.run("kube-capacity version")),

  async round(harness, round) {
    const replicas = 2 + (round % 7);
    await harness.apply(deployment("shop", replicas));
    await harness.shows(
      "kube-capacity --util",
      new RegExp(`^\\* +${replicas * 100}m .* [1-9]\\d*m .* ${replicas * 64}Mi `, "m"),
    );
    assertMatch(
      await harness.run("kube-capacity --util --containers --pod-count --sort cpu.util"),
      /node-\d +default +shop-\S+ +main +100m/,
    );
  },
};
