/** Installs and upgrades a folder as its users do: with Helm, or with kubectl and the pruning of Flux and Argo CD. */
import { execFile } from "node:child_process";
import path from "node:path";
import type { Cluster } from "../../../../cluster/index.js";
import type { Json } from "../../../support/http.js";
import type { Form } from "./app.js";

interface Result {
  readonly output: string;
  /** Undefined if the program has succeeded. */
  readonly error: string | undefined;
}

export class Deployer {
  private applied: Json[] = [];

  constructor(
    private readonly cluster: Cluster,
    private readonly form: Form,
    private readonly scratch: string,
  ) {}

  /** Returns the error, if the tool has failed. */
  deploy(folder: string): Promise<string | undefined> {
    return this.form === "chart" ? this.runHelm(folder) : this.applyAndPrune(folder);
  }

  /** Whether the tool would leave this object in the cluster. */
  isProtected({ metadata: { annotations = {} } }: Json): boolean {
    if (this.form === "chart") return annotations["helm.sh/resource-policy"] === "keep";
    if (annotations["kustomize.toolkit.fluxcd.io/prune"] === "disabled") return true;
    return annotations["argocd.argoproj.io/sync-options"] === "Prune=false";
  }

  private async runHelm(folder: string): Promise<string | undefined> {
    const { error } = await this.run("helm", ["upgrade", "--install", "--disable-openapi-validation", "shop", folder]);
    return error;
  }

  private async applyAndPrune(folder: string): Promise<string | undefined> {
    const source = this.form === "kustomization" ? "--kustomize" : "--filename";
    // Reading OpenAPI would take most of kubectl's time.
    const flags = ["--validate=false", "--openapi-patch=false", "--output=json"];
    const { output, error } = await this.run("kubectl", ["apply", ...flags, source, folder]);
    if (error) return error;

    const printed = JSON.parse(output);
    const objects: Json[] = printed.items ?? [printed];
    const uids = new Set(objects.map(({ metadata }) => metadata.uid));
    const removed = this.applied.filter((object) => !uids.has(object.metadata.uid) && !this.isProtected(object));
    for (const object of removed.toReversed()) await this.cluster.delete(object, { wait: false });
    this.applied = objects;
    return undefined;
  }

  private run(program: string, args: readonly string[]): Promise<Result> {
    const helmHome = path.join(this.scratch, "helm");
    const env = {
      ...process.env,
      KUBECONFIG: this.cluster.kubeconfigFile,
      KUBECACHEDIR: path.join(this.scratch, "kubectl"),
      HELM_CONFIG_HOME: helmHome,
      HELM_CACHE_HOME: helmHome,
      HELM_DATA_HOME: helmHome,
    };
    return new Promise((resolve) => {
      execFile(program, args, { env }, (failure, output) => resolve({ output, error: failure?.message }));
    });
  }
}
