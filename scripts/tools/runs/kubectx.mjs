import { assertMatch } from "../harness.mjs";
import { versionIn } from "../objects.mjs";

export default {
  title: "kubectx and kubens",
  does: "Switches namespaces, and switches between the administrator and a user from `mockube user add`.",
  needs: ["kubectx", "kubens"],
  version: async (harness) => versionIn(await harness.run("kubectx --version")),

  async prepare(harness) {
    const admin = (await harness.run("kubectx --current")).trim();
    await harness.mockube("user add jane --merge");
    return { admin, jane: /^jane\S*/m.exec(await harness.run("kubectx"))[0] };
  },

  async round(harness, round, { admin, jane }) {
    await harness.run(`kubectx ${admin}`);
    await harness.run(`kubectl create namespace team-${round}`);
    assertMatch(await harness.run("kubens"), new RegExp(`^team-${round}$`, "m"));
    await harness.run(`kubens team-${round}`);
    await harness.shows(
      "kubectl get serviceaccount default -o jsonpath={.metadata.namespace}",
      new RegExp(`^team-${round}$`),
    );
    await harness.run("kubens missing", { fails: /no namespace exists/ });
    await harness.run(`kubectx ${jane}`);
    await harness.run("kubens", { fails: /User "jane" cannot list/ });
  },
};
