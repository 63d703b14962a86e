import { cpSync } from "node:fs";
import { assertMatch } from "../harness.mjs";
import { versionIn } from "../objects.mjs";

export default {
  title: "Terraform",
  does: "Creates a Deployment, a StatefulSet with volumes, a load balancer, a Job and a `kubernetes_manifest`, with state in a Secret. A second plan is empty. Corrects drift and destroys everything.",
  needs: ["terraform", "terraform/registry.terraform.io/hashicorp/kubernetes"],

  async version(harness) {
    cpSync(new URL("../files/main.tf", import.meta.url), harness.file("main.tf"));
    Object.assign(harness.env, {
      KUBE_CONFIG_PATH: harness.env.KUBECONFIG,
      CHECKPOINT_DISABLE: "1",
      TF_CLI_ARGS: "-no-color",
    });
    await harness.run(`terraform init -plugin-dir=${harness.given("terraform")}`);
    const [own, provider] = (await harness.run("terraform version")).split("+ provider");
    return `${versionIn(own)}, provider ${versionIn(provider)}`;
  },

  async round(harness) {
    assertMatch(await harness.run("terraform apply -auto-approve"), /address = ".*elb\.amazonaws\.com"/);
    assertMatch(await harness.run("terraform plan"), /No changes/);
    await harness.run("kubectl scale deployment web -n shop --replicas=1");
    await harness.run("kubectl delete configmap settings -n shop");
    assertMatch(await harness.run("terraform apply -auto-approve"), /1 added, 1 changed, 0 destroyed/);
    await harness.run("terraform destroy -auto-approve");
    await harness.run("kubectl get namespace shop", { fails: /NotFound/ });
  },
};
