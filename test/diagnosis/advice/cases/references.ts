import { claim, deployment, jobSpec, manifest, script, secretVariable } from "../../support.js";
import { apply, type Failure, IN_NAMESPACE, run, says, shell } from "../follow.js";

const DEPLOYMENT = "deployment/shop";

const postgres = (mount: object) =>
  deployment(
    {
      image: "postgres:16",
      env: [{ name: "POSTGRES_PASSWORD", value: "example" }],
      readinessProbe: { exec: { command: ["pg_isready", "-h", "127.0.0.1"] } },
      volumeMounts: [{ name: "data", ...mount }],
    },
    { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] },
  );

export const REFERENCES: Failure[] = [
  {
    name: "a CronJob that reads a key which its Secret lacks",
    breakWith: [
      apply(
        manifest("v1", "Secret", "mail", { stringData: { host: "smtp.example.com" } }),
        manifest("batch/v1", "CronJob", "digest", {
          spec: {
            schedule: "0 0 29 2 *",
            jobTemplate: { spec: jobSpec({ ...script("true"), ...secretVariable("mail", "sender") }) },
          },
        }),
      ),
    ],
    object: "cronjob/digest",
    code: "DanglingReference",
    cause: /Secret mail has no key sender/,
    workload: "job/trial",
    follow: [
      run("kubectl patch", "shop"),
      shell(`kubectl create job trial --from=cronjob/digest -n ${IN_NAMESPACE.namespace}`),
    ],
  },
  {
    name: "a missing ConfigMap that is mounted with subPath",
    breakWith: [
      apply(
        deployment(
          {
            ...script("cat /etc/app.ini && sleep 9999"),
            volumeMounts: [{ name: "v", mountPath: "/etc/app.ini", subPath: "engine.ini" }],
          },
          { volumes: [{ name: "v", configMap: { name: "tuning" } }] },
        ),
      ),
    ],
    object: DEPLOYMENT,
    cause: /^ConfigMap tuning does not exist$/,
    proves: ["create {0} {1}: {2}"],
    follow: [says("engine.ini=VALUE"), run("kubectl create configmap", "x")],
  },
  {
    name: "a claim that the image's VOLUME hides",
    breakWith: [apply(claim(), postgres({ mountPath: "/var/lib/postgresql" }))],
    object: DEPLOYMENT,
    code: "DataNotOnClaim",
    cause: /covers the claim at \/var\/lib\/postgresql,/,
    proves: ["restore the previous mount", "keep two servers", "back up any data"],
    follow: [
      run("kubectl patch"),
      says("back up any data that you need, because a real node deletes it with the pod"),
      says(
        "at /var/lib/postgresql/data, with subPath: data. If an upgrade changed the mount, restore the previous mount instead",
      ),
      apply(postgres({ mountPath: "/var/lib/postgresql/data", subPath: "data" })),
    ],
  },
];
