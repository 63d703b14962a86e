import { assertMatch, until } from "../harness.mjs";
import { deployment, TICKER, versionIn } from "../objects.mjs";

export default {
  title: "stern",
  does: "Follows a Deployment's logs across rollouts, and reads history with `--since`, `--tail` and `--timestamps`.",
  needs: ["stern"],
  version: async (harness) => versionIn(await harness.run("stern --version")),

  async prepare(harness) {
    await harness.apply(deployment("ticker", 3, TICKER));
    return harness.background("stern", "stern deployment/ticker --color never");
  },

  async round(harness, _round, stern) {
    await harness.run("kubectl rollout restart deployment/ticker");
    await harness.run("kubectl rollout status deployment/ticker");
    const pods = await until(async () =>
      assertMatch(await harness.run("kubectl get pods -o jsonpath={.items[*].metadata.name}"), /^\S+ \S+ \S+$/),
    );
    for (const pod of pods.split(" "))
      await until(() => assertMatch(stern.output, new RegExp(`${pod} main tick 1\\n[^]*${pod} main tick 3\\n`)));
    assertMatch(
      await harness.run("stern ticker --no-follow --since 1m --tail 2 --timestamps --color never"),
      /^(?:ticker-\S+ main \d{4}-\S+ tick \d+\n){6}$/,
    );
  },
};
