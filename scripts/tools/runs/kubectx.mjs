import { must } from "../desk.mjs";
import { versionIn } from "../objects.mjs";

export default {
  title: "kubectx and kubens",
  does: "Switches namespaces, and switches between the administrator and a user from `mockube user add`.",
  needs: ["kubectx", "kubens"],
  version: async (desk) => versionIn(await desk.run("kubectx --version")),

  async prepare(desk) {
    const admin = (await desk.run("kubectx --current")).trim();
    await desk.mockube("user add jane --merge");
    return { admin, jane: /^jane\S*/m.exec(await desk.run("kubectx"))[0] };
  },

  async round(desk, round, { admin, jane }) {
    await desk.run(`kubectx ${admin}`);
    await desk.run(`kubectl create namespace team-${round}`);
    must(await desk.run("kubens"), new RegExp(`^team-${round}$`, "m"));
    await desk.run(`kubens team-${round}`);
    await desk.shows(
      "kubectl get serviceaccount default -o jsonpath={.metadata.namespace}",
      new RegExp(`^team-${round}$`),
    );
    await desk.run("kubens missing", { fails: /no namespace exists/ });
    await desk.run(`kubectx ${jane}`);
    await desk.run("kubens", { fails: /User "jane" cannot list/ });
  },
};
