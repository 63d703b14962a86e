import { cpSync } from "node:fs";
import { must } from "../desk.mjs";
import { versionIn } from "../objects.mjs";

export default {
  title: "Terraform",
  does: "Creates a Deployment, a StatefulSet with volumes, a load balancer, a Job and a `kubernetes_manifest`, with state in a Secret. A second plan is empty. Corrects drift and destroys everything.",
  needs: ["terraform", "terraform/registry.terraform.io/hashicorp/kubernetes"],

  async version(desk) {
    cpSync(new URL("../files/main.tf", import.meta.url), desk.file("main.tf"));
    Object.assign(desk.env, {
      KUBE_CONFIG_PATH: desk.env.KUBECONFIG,
      CHECKPOINT_DISABLE: "1",
      TF_CLI_ARGS: "-no-color",
    });
    await desk.run(`terraform init -plugin-dir=${desk.given("terraform")}`);
    const [own, provider] = (await desk.run("terraform version")).split("+ provider");
    return `${versionIn(own)}, provider ${versionIn(provider)}`;
  },

  async round(desk) {
    must(await desk.run("terraform apply -auto-approve"), /address = ".*elb\.amazonaws\.com"/);
    must(await desk.run("terraform plan"), /No changes/);
    await desk.run("kubectl scale deployment web -n shop --replicas=1");
    await desk.run("kubectl delete configmap settings -n shop");
    must(await desk.run("terraform apply -auto-approve"), /1 added, 1 changed, 0 destroyed/);
    await desk.run("terraform destroy -auto-approve");
    await desk.run("kubectl get namespace shop", { fails: /NotFound/ });
  },
};
