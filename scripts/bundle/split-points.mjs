// @ts-check
// Where the bundle is split, in addition to each `import()` in the sources.

/**
 * Modules that are loaded when one of their exports is first used, as with `import defer`. That is synchronous, so the
 * sources behave the same. List a module if it brings in much code that its importers rarely need. It must be imported
 * by name, and must not rely on being evaluated early.
 */
export const DEFERRED_MODULES = [
  // what help, and commands that only talk to a cluster, rarely need
  "cli/selection/control-request.ts",
  "cli/selection/find.ts",
  "client/kubeconfig/server-access.ts",
  "cluster/state/entries.ts",
  "controllers/volume/index.ts",
  "diagnosis/findings/codes.ts",
  "kubelet/node/status.ts",
  "server/auth/ca.ts",
  "server/codec/yaml.ts",
  "storage/index.ts",
  "testing/envtest/assets.ts",
  // simulated programs
  "simulation/files/disk.ts",
  "simulation/runtime/idle/classify.ts",
  "simulation/images/index.ts",
  "simulation/images/catalogue/laptop.ts",
  "simulation/servers/httpd/main.ts",
  "simulation/servers/mongo/mongod.ts",
  "simulation/servers/mongo/shell/index.ts",
  "simulation/servers/mysql/client.ts",
  "simulation/servers/mysql/entrypoint.ts",
  "simulation/servers/mysql/server.ts",
  "simulation/servers/postgres/client.ts",
  "simulation/servers/postgres/entrypoint.ts",
  "simulation/servers/postgres/server.ts",
  "simulation/servers/redis/cli.ts",
  "simulation/servers/redis/cluster/bus.ts",
  "simulation/servers/redis/config.ts",
  "simulation/servers/redis/main.ts",
  "simulation/servers/redis/server.ts",
  "simulation/servers/redis/startup.ts",
  "simulation/servers/sql/store.ts",
  "simulation/kernel/kernel.ts",
  "simulation/modules/index.ts",
  "simulation/runtime/root.ts",
  "simulation/runtime/start.ts",
  "simulation/shell/syntax/parser.ts",
  "simulation/commands/text/awk/statements.ts",
  "simulation/commands/editors/vi/editor.ts",
  "simulation/commands/text/jq/builtins.ts",
  "simulation/commands/text/jq/evaluate.ts",
  // the diagnosis
  "cluster/methods/failure-report/index.ts",
  "diagnosis/causes/index.ts",
  "diagnosis/causes/pods.ts",
  "diagnosis/check/index.ts",
  "diagnosis/objects/helm-records.ts",
  "diagnosis/causes/host-connections.ts",
  "diagnosis/network/policies.ts",
  "diagnosis/check/problems.ts",
  "diagnosis/check/report.ts",
  "diagnosis/check/settle.ts",
  "diagnosis/why/index.ts",
  // CEL and custom resources
  "api/cel/admission.ts",
  "api/cel/evaluate/program.ts",
  "api/cel/index.ts",
  "api/cel/parser.ts",
  "api/kinds/admissionregistration/mutatingadmissionpolicy/mutator.ts",
  "api/kinds/admissionregistration/validatingadmissionpolicy/validator.ts",
  "api/kinds/apiextensions/definition/status.ts",
  "api/kinds/apiextensions/definition/validate.ts",
  "api/kinds/apiextensions/definition/validation-options.ts",
  "api/kinds/apiextensions/kind.ts",
  "api/regexp/index.ts",
  "server/pipeline/admission/scope.ts",
  // other features that few clusters use
  "cluster/pod-files/copier.ts",
  "cluster/copies/import-export/batch.ts",
  "cluster/copies/import-export/import.ts",
  "cluster/network/kubelet-server.ts",
  "cluster/network/remote-kubelets/streams.ts",
  "controllers/horizontalpodautoscaler/plan.ts",
  "controllers/scheduler/allocator/index.ts",
  "server/http/pprof/profile.ts",
  "server/proxy/forward.ts",
];

/** Packages that Fastify requires only for features that the API server does not use. */
export const OPTIONAL_PACKAGES = ["@fastify/ajv-compiler", "@fastify/fast-json-stringify-compiler", "light-my-request"];

/** The loader parses these as JSON, which takes less time and memory than an object literal. */
export const LARGE_JSON_FILES = ["api/kinds/schema/facts.json"];
