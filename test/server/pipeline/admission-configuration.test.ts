import { describe, expect, it } from "vitest";
import { readConfiguration } from "../../../server/pipeline/admission/configuration.js";
import type { AdmissionPluginFlags } from "../../../server/pipeline/admission/plugin-flags.js";

const HEAD = "apiVersion: apiserver.config.k8s.io/v1\nkind: AdmissionConfiguration\n";
const OWN = {
  apiVersion: "pod-security.admission.config.k8s.io/v1",
  kind: "PodSecurityConfiguration",
  defaults: { enforce: "baseline" },
};
/** A file with these settings of one plugin. */
const file = (plugin: object): string => `${HEAD}plugins: ${JSON.stringify([plugin])}\n`;
const read = (text: string, switches: AdmissionPluginFlags = {}) =>
  readConfiguration(text, switches, async () => JSON.stringify(OWN));

describe("--admission-control-config-file", () => {
  it.each<[what: string, text: string, podSecurity: object | undefined]>([
    [
      "reads inline PodSecurity settings",
      file({ name: "PodSecurity", configuration: { ...OWN, exemptions: { usernames: ["zoe"] } } }),
      { exemptions: { usernames: ["zoe"] } },
    ],
    [
      "reads PodSecurity settings from a referenced file",
      file({ name: "PodSecurity", path: "own.yaml" }),
      { exemptions: {} },
    ],
    [
      "ignores settings of a plugin that takes none",
      file({ name: "LimitRanger", configuration: { a: "b" } }),
      undefined,
    ],
    ["ignores settings of a disabled plugin", file({ name: "EventRateLimit", configuration: { a: "b" } }), undefined],
    ["accepts a file without plugins", HEAD, undefined],
  ])("%s", async (_, text, podSecurity) => {
    expect(await read(text, { enable: [] })).toEqual({
      enable: [],
      ...(podSecurity && { podSecurity: { defaults: { enforce: "baseline" }, ...podSecurity } }),
    });
  });

  it.each<[name: string, text: string, why: string, switches?: AdmissionPluginFlags]>([
    ["an empty file", "", "failed to apply admission: failed to read plugin config: Object 'Kind' is missing in ''"],
    [
      "an unknown field",
      `${HEAD}plugin: []`,
      'failed to apply admission: failed to read plugin config: strict decoding error: unknown field "plugin"',
    ],
    [
      "the wrong kind",
      "apiVersion: v1\nkind: Pod\n",
      'failed to apply admission: failed to read plugin config: no kind "Pod" is registered for version "v1" in scheme "pkg/runtime/scheme.go:111"',
    ],
    [
      "a PodSecurity setting of the wrong type",
      file({ name: "PodSecurity", configuration: { ...OWN, defaults: { enforce: 5 } } }),
      'failed to apply admission: couldn\'t init admission plugin "PodSecurity": json: cannot unmarshal number into Go struct field PodSecurityDefaults.defaults.enforce of type string',
    ],
    [
      "ResourceQuota settings",
      file({ name: "ResourceQuota", configuration: { a: "b" } }),
      "mockube does not support a configuration of the admission plugin ResourceQuota",
    ],
    [
      "settings of an enabled EventRateLimit",
      file({ name: "EventRateLimit", path: "a" }),
      "mockube does not support a configuration of the admission plugin EventRateLimit",
      { enable: ["EventRateLimit"] },
    ],
  ])("rejects %s", async (_name, text, why, switches) => {
    await expect(read(text, switches)).rejects.toThrow(new Error(why));
  });
});
