import { allowing, client, NGINX, policy, server, waitingFor } from "../../network-support.js";
import { deployment, job, script, service, statefulSet } from "../../support.js";
import { advance, apply, type Failure, remove, run, runAll, says, shell } from "../follow.js";
import { deleteObject } from "../recipes.js";

const HEADLESS = service({}, { clusterIP: "None" });
const CLIENT = "deployment/client";
const SET = "statefulset/shop";
const VISIT = job("visit", script("wget -qO- -T1 shop"));

function setWith(setSpec: object, podSpec: object = {}) {
  const set = statefulSet(NGINX, podSpec);
  return { ...set, spec: { ...Reflect.get(set, "spec"), ...setSpec } };
}
const lookingUp = (name: string) => waitingFor(`nslookup ${name}`, "busybox:1.28");

const FAILURES: Failure[] = [
  ...["shop-0.shop", "$(hostname).shop", "shop"].map((name) => ({
    name: `a wait for the unready name ${name}`,
    breakWith: [apply(HEADLESS, setWith({}, lookingUp(name)))],
    object: SET,
    cause: /service shop publishes only pods that are Ready, and shop-0 is not$/,
    proves: ["publish the names of unready pods"],
    follow: [run("kubectl patch service")],
  })),
  {
    name: "a wait for a peer that is created later",
    breakWith: [apply(HEADLESS, setWith({ replicas: 2 }, lookingUp("shop-1.shop")))],
    object: SET,
    cause: /shop-1.shop failed: statefulset shop creates no further pod/,
    follow: [
      runAll,
      deleteObject(SET),
      apply(setWith({ replicas: 2, podManagementPolicy: "Parallel" }, lookingUp("shop-1.shop"))),
    ],
  },
  {
    name: "a serviceName that is not the Service",
    breakWith: [apply(HEADLESS, setWith({ serviceName: "peers" }), client("nc -z shop-0.shop 80"))],
    object: CLIENT,
    cause: /statefulset shop has serviceName peers, not shop$/,
    follow: [deleteObject(SET), remove("pod/shop-0"), apply(setWith({}))],
  },
  {
    name: "a pod that has kept the old serviceName",
    breakWith: [
      apply(HEADLESS, setWith({ serviceName: "peers" }), client("nc -z shop-0.shop 80")),
      shell("kubectl delete statefulset/shop -n store --cascade=orphan"),
      apply(setWith({})),
    ],
    object: CLIENT,
    cause: /no pod has this hostname and the subdomain shop$/,
    proves: ["recreated from the current template"],
    follow: [run("kubectl delete pod/shop-0")],
  },
  {
    name: "a misspelt host",
    breakWith: [apply(server(), service(), client("nc -z shoq 80"))],
    object: CLIENT,
    cause: /the lookup of shoq failed: there is no such Service$/,
    facts: /a similar name exists: shop/,
  },
  {
    name: "the node's resolver",
    breakWith: [apply(server(), service(), client(undefined, { hostNetwork: true }))],
    object: CLIENT,
    cause: /with dnsPolicy ClusterFirst, the pod asks its node's resolver, which does not know the cluster's names$/,
    proves: ["set {0} of {1} to {2}"],
    follow: [says("to ClusterFirstWithHostNet"), runAll],
  },
  {
    name: "a selector with a wrong key",
    breakWith: [apply(server(), service({}, { selector: { name: "shop" } }), client())],
    object: CLIENT,
    cause: /service shop selects name=shop, which no active pod has$/,
    facts: /deployment\/shop has the label app=shop/,
  },
  {
    name: "a server without replicas",
    breakWith: [apply(deployment(NGINX, {}, 0), service(), client())],
    object: CLIENT,
    cause: /deployment\/shop has no pod for service shop$/,
    proves: ["scale it up"],
    follow: [run("kubectl scale")],
  },
  {
    name: "a named targetPort that no pod has",
    breakWith: [
      apply(server({ ports: [{ name: "http", containerPort: 80 }] }), service({ targetPort: "web" }), client()),
    ],
    object: CLIENT,
    cause: /its targetPort is web, but its pods' named TCP ports are: http$/,
    proves: ["set targetPort to"],
    follow: [run("kubectl patch service")],
  },
  {
    name: "a Service for a server that its pods do not run",
    breakWith: [
      apply(
        server(),
        service({}, { ports: [80, 9113].map((port) => ({ name: `tcp-${port}`, port })) }),
        client("nc -z shop 9113"),
      ),
    ],
    object: CLIENT,
    cause: /does not listen on port 9113, only on 80$/,
  },
  {
    name: "a closed target port, in a Job",
    breakWith: [apply(server(), service({ targetPort: 8080 })), apply(VISIT)],
    object: "job/visit",
    code: "Failed",
    cause: /^the connection .*does not listen on port 8080, only on 80$/,
    follow: [
      run("kubectl patch service"),
      says("delete job visit and create it again"),
      shell("kubectl delete job/visit -n store"),
      apply(VISIT),
    ],
  },
  {
    name: "a Job that ran before its server",
    breakWith: [apply(service()), apply(VISIT), advance(10), apply(server())],
    object: "job/visit",
    code: "Failed",
    cause: /it had no ready endpoint for that port at that time$/,
    facts: /the cause has gone since/,
    proves: ["to run it once more"],
    follow: [says("to run it once more, delete job visit"), shell("kubectl delete job/visit -n store"), apply(VISIT)],
  },
  {
    name: "blocked DNS queries",
    breakWith: [apply(server(), service(), policy("out", "client", "Egress", allowing("to", "shop")), client())],
    object: CLIENT,
    cause: /a DNS query failed: no NetworkPolicy allows egress to k8s-app=kube-dns/,
    proves: ["to reach DNS"],
    follow: [runAll],
  },
  {
    name: "a policy that selects no pod",
    breakWith: [
      apply(
        server(),
        service(),
        policy("deny", "shop", "Ingress"),
        policy("in", "shoq", "Ingress", allowing("from", "client")),
        client(),
      ),
    ],
    object: CLIENT,
    cause: /no NetworkPolicy allows ingress from app=client on 80\/TCP$/,
    facts: /deny allows nothing\n.*in: no pod matches the selector app=shoq\n.*has the label app=shop/,
  },
];

export const NETWORK: Failure[] = FAILURES.map((failure) => ({ ...failure, options: { dnsPort: 0 } }));
