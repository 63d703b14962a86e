import { must, until } from "../desk.mjs";
import { deployment, TICKER, versionIn } from "../objects.mjs";

export default {
  title: "stern",
  does: "Follows a Deployment's logs across rollouts, and reads history with `--since`, `--tail` and `--timestamps`.",
  needs: ["stern"],
  version: async (desk) => versionIn(await desk.run("stern --version")),

  async prepare(desk) {
    await desk.apply(deployment("ticker", 3, TICKER));
    return desk.background("stern", "stern deployment/ticker --color never");
  },

  async round(desk, _round, stern) {
    await desk.run("kubectl rollout restart deployment/ticker");
    await desk.run("kubectl rollout status deployment/ticker");
    const pods = await until(async () =>
      must(await desk.run("kubectl get pods -o jsonpath={.items[*].metadata.name}"), /^\S+ \S+ \S+$/),
    );
    for (const pod of pods.split(" "))
      await until(() => must(stern.output, new RegExp(`${pod} main tick 1\\n[^]*${pod} main tick 3\\n`)));
    must(
      await desk.run("stern ticker --no-follow --since 1m --tail 2 --timestamps --color never"),
      /^(?:ticker-\S+ main \d{4}-\S+ tick \d+\n){6}$/,
    );
  },
};
