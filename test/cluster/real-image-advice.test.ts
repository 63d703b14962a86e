import request from "supertest";
import { describe, expect, it } from "vitest";
import type { Cluster } from "../../cluster/index.js";
import { findProgram } from "../../runtimes/common/tools.js";
import { adviseRealImages } from "../../simulation/images/real-image-advice.js";
import { deployment, jobSpec, manifest, pod, script, start } from "../diagnosis/support.js";

const flagsIn = (text = ""): string | undefined =>
  /--name \S+ --environment local --real-images [^\s`]+/.exec(text)?.[0];
const DATABASE = { image: "postgres:17", env: [{ name: "POSTGRES_PASSWORD", value: "example" }] };

const readPage = async (cluster: Cluster, name: string): Promise<string> =>
  (await cluster.exec(`pod/${name}`, ["curl", "-s", "localhost:5000"])).stdout;

describe("the choice of real images", () => {
  it.each([
    ["keeps the real ones", ["b:1"], { real: ["a:2"] }, "real-b", "a:2,b"],
    ["names each image once", ["docker.io/library/b:1"], { placeholders: ["b:2", "a@sha256:0"] }, "real-a", "a,b"],
    ["keeps a registry's port", ["localhost:5000/my_shop"], {}, "real-my-shop", "localhost:5000/my_shop"],
    ["avoids the present cluster's name", ["b/app"], { real: ["a/app"] }, "real-app-2", "a/app,b/app"],
    ["shortens a long list", Array.from({ length: 21 }, (_, i) => `a${i}`), {}, "real-a0", "'*'"],
  ])("%s", (_, wanted, inventory, name, images) =>
    expect(adviseRealImages(wanted, inventory).flags).toBe(
      `--name ${name} --environment local --real-images ${images}`,
    ),
  );
});

describe("the advice to run real images", () => {
  it("is one command for the whole app in every log, page and explanation, also in a fork", async () => {
    const cluster = await start({ programs: { own: async () => 0 } });
    const inNamespace = (namespace: string, image: string) => ({
      ...pod("other", { image }),
      metadata: { name: "other", namespace },
    });
    await cluster.apply([
      manifest("v1", "Namespace", "mail"),
      inNamespace("mail", "example.com/mail:1"),
      inNamespace("kube-system", "example.com/agent:1"),
      pod("front", { image: "example.com/front:1" }),
      pod("back", { image: "example.com/back:1" }),
      manifest("batch/v1", "CronJob", "report", {
        spec: { schedule: "@yearly", jobTemplate: { spec: jobSpec({ image: "example.com/report:1" }) } },
      }),
      ...["nginx", "redis", "mongo", "mariadb", "own", "ngnix"].map((image) => pod(image, { image })),
      pod("db", DATABASE),
      pod("controller", { image: "registry.k8s.io/ingress-nginx/controller:v1.11.2" }),
    ]);
    for (const name of ["front", "back"]) await cluster.wait(`pod/${name}`, "ready");
    const fork = await cluster.fork();
    const images = "example.com/back,example.com/front,example.com/mail,example.com/report,mariadb,mongo,postgres";
    try {
      for (const [asked, name] of [
        [cluster, "front"],
        [fork, "back"],
      ] as const) {
        const { text } = await asked.why(`pod/${name}`, { caller: "cli" });
        for (const advice of [await asked.logs(`pod/${name}`), await readPage(asked, name), text]) {
          expect(flagsIn(advice)).toBe(`--name real-back --environment local --real-images ${images}`);
          expect(advice).toContain(
            "includes mariadb, mongo, postgres, because a simulated database refuses real drivers",
          );
        }
      }
    } finally {
      await fork.stop();
    }
    expect((await cluster.why("pod/back")).text).toContain(`realImages: ${JSON.stringify(images.split(","))}`);
    for (const name of ["nginx", "controller"]) expect((await cluster.why(`pod/${name}`)).text).not.toContain("Podman");
  });

  it("follows the workloads, including a script that turns out to be a placeholder", async () => {
    const cluster = await start();
    await cluster.apply([pod("back", { image: "example.com/back:1" }), deployment({ image: "example.com/old:1" })]);
    await cluster.wait("pod/back", "ready");
    const listAdvised = async () =>
      flagsIn(await readPage(cluster, "back"))
        ?.split(" ")
        .at(-1);
    expect(await listAdvised()).toBe("example.com/back,example.com/old");

    await cluster.apply([
      deployment({ image: "nginx" }),
      pod("late", { ...script("date >/tmp/a; if [ -s /tmp/a ]; then python app.py; fi"), image: "python:3" }),
    ]);
    await cluster.check();
    expect(await listAdvised()).toBe("example.com/back,python");
    await cluster.delete("pod/late");
    expect(await listAdvised()).toBe("example.com/back");
  });

  it("includes an image that cannot be pulled, once it has been loaded and runs", async () => {
    const cluster = await start();
    const [{ metadata }] = await cluster.list("nodes");
    const status = { images: [{ names: ["localhost/built:1"] }] };
    await cluster.patch(`node/${metadata.name}`, { status }, { subresource: "status" });
    await cluster.apply([pod("back", { image: "example.com/back:1" }), pod("built", { image: "localhost/built:1" })]);
    for (const name of ["back", "built"]) await cluster.wait(`pod/${name}`, "ready");
    expect(await readPage(cluster, "back")).toContain("--real-images example.com/back,localhost/built ");
  });

  it("grows in kubectl's warnings with each placeholder and database, before they have pods", async () => {
    const cluster = await start({ environment: "local" });
    const warnings: (string | undefined)[] = [];
    const images = ["mysql", "example.com/front:1", "example.com/back:1", "redis", "postgres"];
    for (const [i, image] of images.entries()) {
      const { headers } = await request(cluster.url)
        .post("/apis/apps/v1/namespaces/default/deployments")
        .disableTLSCerts()
        .auth(cluster.token, { type: "bearer" })
        .send({ ...deployment({ image }, {}, 0), metadata: { name: `part-${i}` } })
        .expect(201);
      warnings.push(flagsIn(headers.warning)?.split(" ").at(-1));
    }
    const both = "example.com/back,example.com/front";
    const advised = [undefined, "example.com/front,mysql", `${both},mysql`, undefined, `${both},mysql,postgres`];
    // A machine that cannot run real images gets no command.
    const hasPodman = process.platform === "linux" && findProgram("podman", process.env.PATH ?? "") !== undefined;
    expect(warnings).toEqual(advised.map((names) => (hasPodman ? names : undefined)));
  });
});
