import { spawnSync } from "node:child_process";
import { chmodSync, existsSync, mkdirSync, statSync } from "node:fs";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { withoutGuardVariables } from "../../../client/kubeconfig/guards.js";
import { removeTreeSync } from "../../../host/files/remove-tree.js";
import { withGuardVariables } from "../../../testing/guard/environment.js";
import { writeGuardFolder } from "../../../testing/guard/folder.js";
import { findOwnClusters } from "../../../testing/guard/own-clusters.js";
import { hasTool } from "../../support/tools.js";
import { kubeconfigFor, OWN_SERVER, scratchHome } from "./scratch-home.js";

const REFUSAL = /^mockube refused to run \w+ with your own kubeconfig, .*=allow for this command\n$/;

/** A guarded user whose kubectl and terraform, unlike helm and tofu, are installed. They print their KUBECONFIG. */
function guardedUser(files: Record<string, string> = {}, variables: (home: string) => object = () => ({})) {
  const { home, write, read } = scratchHome({ ".kube/config": kubeconfigFor(OWN_SERVER), ...files });
  const install = (name: string, script = 'echo "$KUBECONFIG"') =>
    chmodSync(write(`bin/${name}`, `#!/bin/bash -p\n${script}`), 0o755);
  for (const name of ["kubectl", "terraform"]) install(name);
  const usersEnv = { HOME: home, PATH: `${home}/bin:/usr/bin:/bin`, ...variables(home) };
  const folder = writeGuardFolder(findOwnClusters(usersEnv), "/test's", usersEnv);
  onTestFinished(() => removeTreeSync(folder.path));
  const plain = { ...usersEnv, KUBECONFIG: "/test's", KUBE_CONFIG_PATH: "/test's" };
  const guard = (command: string[] = []) => withGuardVariables(plain, folder, { command, cwd: home });
  function run(script: string, shell = ["sh", "-c"], env: NodeJS.ProcessEnv = guard()): string {
    const [program, ...args] = [...shell, script];
    const { stdout, stderr } = spawnSync(program, args, { env, cwd: home, encoding: "utf8", stdio: ["ignore"] });
    return stdout + stderr;
  }
  /** Ends the run, and runs a script in the user's own terminal. */
  function runLater(script: string): string {
    removeTreeSync(folder.path);
    return run(script, undefined, usersEnv);
  }
  return { home, write, read, install, run, runLater, guard, plain, usersEnv };
}

describe("the shims for kubectl and helm", () => {
  it.each([
    "kubectl get pods --kubeconfig ~/.kube/config",
    "kubectl --kubeconfig=.kube/config config use-context work",
    "KUBECONFIG=/none:~/.kube/config kubectl get pods",
    'cp ~/.kube/config "a copy"; kubectl --kubeconfig "a copy" version',
    "mkdir other; cp -r .kube other; HOME=~/other KUBECONFIG= kubectl get pods",
    "KUBECONFIG=~/.kube/config kubectl exec db -- psql --help",
    "KUBECONFIG=~/.kube/config helm -n template install shop .",
    "KUBECONFIG=~/.kube/config helm template . --validate",
    "KUBECONFIG=~/.kube/config helm template . --dry-run=none",
    "KUBECONFIG=~/.kube/config helm template --dry-run=client . --dry-run=false",
    "KUBECONFIG=~/.kube/config kubectl version --client=0",
  ])("refuse %s", (script) => {
    const { run, install } = guardedUser();
    install("helm");
    expect(run(script)).toMatch(REFUSAL);
  });

  it.each([
    "kubectl",
    "kubectl completion bash",
    "kubectl version -o json --client",
    "kubectl -n shop config get-contexts",
    "kubectl delete --help",
    "helm template shop .",
    "helm template --dry-run=client .",
    "helm --namespace=shop repo list",
    "MOCKUBE_OWN_CLUSTER=allow kubectl get pods",
  ])("let %s pass with the user's kubeconfig", (command) => {
    const { run, install, home } = guardedUser();
    install("helm");
    expect(run(`KUBECONFIG=~/.kube/config ${command}`)).toBe(`${home}/.kube/config\n`);
  });

  it("recognize each spelling of the user's servers, but no similar server", () => {
    const { run } = guardedUser({
      ".kube/a": kubeconfigFor("https://localhost:6443"),
      ".kube/b": '{"clusters":[{"cluster":{"server":"https://127.0.0.1:6443/"}}]}',
      ".kube/c": kubeconfigFor("'https://[::1]:6443'").replaceAll("\n", "\r\n"),
      similar: `${["https://localhost:64430", "https://my.work.example:6443"].map(kubeconfigFor).join("")}# ${OWN_SERVER}`,
    });
    for (const name of "abc") expect(run(`kubectl --kubeconfig .kube/${name} get pods`)).toMatch(REFUSAL);
    expect(run("KUBECONFIG=similar kubectl get pods")).toBe("similar\n");
  });

  it("supply a missing KUBECONFIG, unless the command has another home", () => {
    const { run } = guardedUser();
    expect(run("unset KUBECONFIG; kubectl get pods; HOME=/other kubectl get pods")).toBe("/test's\n\n");
  });

  it("pass on the arguments, the input, unusual variables and the exit code", () => {
    const { run, install } = guardedUser();
    install("kubectl", 'printf "[%s]" "$@"; cat; printenv a-b word; exit 7');
    const script = `echo input | env a-b=1 word=2 kubectl --kubeconfig /dev/stdin '' '*' 'a b'; echo $?`;
    expect(run(script)).toBe("[--kubeconfig][/dev/stdin][][*][a b]input\n1\n2\n7\n");
  });

  it("exist only for installed programs", () =>
    expect(guardedUser().run("command -v helm tofu || echo none", ["bash", "-lc"])).toBe("none\n"));

  it("do not loop with a version manager that searches the PATH, or with a copy of themselves", () => {
    const { run, install, write } = guardedUser();
    chmodSync(write("manager/kubectl", '#!/bin/bash\nexec "$(type -aP kubectl | grep -v manager | head -1)"'), 0o755);
    install("kubectl", "echo real");
    expect(run('PATH=$(echo "$PATH" | sed "s|$HOME/bin|$HOME/manager:&|"); kubectl')).toBe("real\n");
    expect(run('mkdir copy; cp "$(command -v kubectl)" copy; PATH=~/copy:$PATH; kubectl')).toBe("real\n");
  });
});

describe("a recorded path of a shim", () => {
  const RECORDS = `mkdir link copy script; shim=$(command -v kubectl); ln -s "$shim" link; cp "$shim" copy
printf '#!/bin/sh\\nexec "%s" "$@"' "$shim" >script/kubectl; chmod +x script/kubectl`;
  const KINDS = ["link", "copy", "script"];

  it.each(KINDS)("runs the real program unchanged after the run, as a %s", (kind) => {
    const { run, runLater, install, home } = guardedUser();
    install("kubectl", 'echo "[$KUBECONFIG] $PATH $*"');
    run(RECORDS);
    const script = `${kind}/kubectl get pods; PATH=${kind} kubectl --kubeconfig .kube/config get pods`;
    expect(runLater(script)).toBe(
      `[] ${home}/bin:/usr/bin:/bin get pods\n[] ${kind} --kubeconfig .kube/config get pods\n`,
    );
  });

  it("never runs itself, even if it has replaced the real program", () => {
    // tofu is not installed elsewhere on the machine.
    const { run, runLater, install } = guardedUser();
    install("tofu");
    run(`${RECORDS.replaceAll("kubectl", "tofu")}; cp "$shim" bin`);
    expect(runLater("PATH=link:copy:script:$PATH; tofu; echo $?")).toMatch(
      /^127\nmockube: .* which is not installed\n$/,
    );
  });

  it("is guarded in a later run, which does not take it for the real program", () => {
    const { run, runLater, usersEnv, home } = guardedUser();
    run(RECORDS);
    const env = { ...usersEnv, PATH: `${home}/link:${usersEnv.PATH}` };
    const folder = writeGuardFolder(findOwnClusters(env), "/later", env);
    const guarded = withGuardVariables(env, folder, { command: [] });
    expect(run("link/kubectl get pods --kubeconfig .kube/config", undefined, guarded)).toMatch(REFUSAL);
    expect(run('kubectl get pods; ln -sf "$(command -v kubectl)" link', undefined, guarded)).toBe("/later\n");
    removeTreeSync(folder.path);
    expect(runLater("KUBECONFIG=mine link/kubectl")).toBe("mine\n");
  });

  it("finds its run by the PATH alone", () =>
    expect(guardedUser().run(`/usr/bin/env -i HOME="$HOME" PATH="$PATH" sh -c 'kubectl get pods; :'`)).toBe(
      "/test's\n",
    ));

  it.runIf(process.platform === "linux")("finds its run by its parent alone", () =>
    expect(guardedUser().run('/usr/bin/env -i HOME="$HOME" "$(command -v kubectl)" get pods; :')).toBe("/test's\n"),
  );

  it("is in a private folder, or else in that of the run", () => {
    const { home, usersEnv } = guardedUser();
    const shims = path.join(home, ".mockube-shims");
    expect(statSync(shims).mode & 0o777).toBe(0o700);
    removeTreeSync(shims);
    mkdirSync(shims);
    chmodSync(shims, 0o777);
    const folder = writeGuardFolder(findOwnClusters(usersEnv), "/test's", usersEnv);
    onTestFinished(() => removeTreeSync(folder.path));
    expect(folder.shims.filter((shim) => shim.startsWith(folder.path) && existsSync(shim))).toHaveLength(5);
  });
});

describe("the shim for env", () =>
  it("keeps KUBECONFIG for a child that has only the user's HOME and PATH", () => {
    const { run } = guardedUser();
    const child = `/bin/sh -c 'echo "[$KUBECONFIG]"'`;
    const starts = ['-i PATH=/bin HOME="$HOME"', "-i HOME=/other", "-i", '-i HOME="$HOME" KUBECONFIG=/chosen'];
    expect(run(starts.map((start) => `env ${start} ${child}`).join(";"))).toBe("[/test's]\n[]\n[]\n[/chosen]\n");
  }));

describe("the shim for Terraform", () => {
  const PROVIDER = 'provider "helm" {\n  config_path = "~/.kube/config"\n}';
  const MODULES = JSON.stringify({ Modules: [{ Dir: "." }, { Key: "a.b", Dir: "../our modules/b" }] });

  it("refuses to apply a root or child module that names ~/.kube/config, and names the line", () => {
    const { run } = guardedUser({
      "root/main.tf": PROVIDER,
      "parent/.terraform/modules/modules.json": MODULES,
      "our modules/b/providers.tf": PROVIDER,
    });
    expect(run("cd root; terraform apply")).toContain(".kube/config, which main.tf:2 names.");
    expect(run("terraform -chdir=parent plan")).toContain("which ../our modules/b/providers.tf:2 names.");
    expect(run("cd root; terraform init; terraform validate")).toBe("/test's\n/test's\n");
  });

  it.each([
    "terraform apply -var 'file=~/.kube/config'",
    "TF_VAR_file=~/.kube/config terraform plan",
    "KUBE_CONFIG_PATH=~/.kube/config terraform destroy",
    "terraform apply -var-file=work.tfvars",
  ])("refuses %s", (script) =>
    expect(guardedUser({ "work.tfvars": 'file = "~/.kube/config"' }).run(script)).toMatch(REFUSAL),
  );

  it("ignores comments, other folders and a default that the command replaces", () => {
    const { run } = guardedUser({
      // biome-ignore lint/suspicious/noTemplateCurlyInString: this is Terraform's syntax
      "a/main.tf": 'a = 1 # "~/.kube/config"\n// "~/.kube/config"\nb = "${path.module}/.kube/config"',
      "b/main.tf": 'variable "file" {\n  default = "~/.kube/config"\n}',
    });
    expect(run('terraform -chdir=a apply; terraform -chdir=b apply -var "file=$KUBECONFIG"')).toBe(
      "/test's\n/test's\n",
    );
    expect(run("terraform -chdir=b apply")).toMatch(REFUSAL);
  });
});

describe("bash", () => {
  const SETS = 'export KUBECONFIG=~/.kube/config READ="$READ"1 PATH=~/bin:$PATH';
  const SHOWS = 'echo "$READ $KUBECONFIG"; kubectl get pods --kubeconfig ~/.kube/config 2>/dev/null';

  it("keeps KUBECONFIG and the shims after a profile", () =>
    expect(guardedUser({ ".bash_profile": SETS }).run(SHOWS, ["bash", "-lc"])).toBe("1 /test's\n"));

  it.each([(home: string) => `${home}/job`, () => "$HOME/job", () => "~/job", () => "job"])(
    "keeps them after the user's BASH_ENV, at any depth: %s",
    (value) => {
      const { run } = guardedUser({ job: SETS, nested: SHOWS }, (home) => ({ BASH_ENV: value(home) }));
      expect(run(`${SHOWS}; KUBECONFIG=/chosen bash nested`, ["bash", "-c"])).toBe("1 /test's\n11 /chosen\n");
    },
  );

  it.each([undefined, "0"])("does not take a socket for a remote login if SHLVL is %s", (SHLVL) => {
    const { guard } = guardedUser({ ".bashrc": SETS }, () => ({ SHLVL }));
    const script = 'echo "$KUBECONFIG"; env -i HOME="$HOME" /bin/bash -c "printenv KUBECONFIG"';
    // Node's pipes are sockets.
    expect(spawnSync("bash", ["-c", script], { env: guard(), encoding: "utf8" }).stdout).toBe("/test's\n/test's\n");
  });

  it("lets a script write to the user's BASH_ENV", () => {
    const { run, read } = guardedUser({ job: "export A=1\n" }, (home) => ({ BASH_ENV: `${home}/job` }));
    expect(run(`echo export B=2 >>$BASH_ENV; sed -i.old s/1/3/ "$BASH_ENV"; bash -c 'echo $A$B'`)).toBe("32\n");
    expect(read("job")).toBe("export A=3\nexport B=2\n");
  });

  it("leaves no trace in a script, even with -x and -u", () => {
    const script = 'echo "$_ $? $#"; declare -F; compgen -v _mockube';
    const { run, plain } = guardedUser({ script });
    expect(run("script", ["bash", "-xu"])).toBe(run("script", ["bash", "-xu"], plain));
  });
});

describe("the preload for Python", () => {
  // biome-ignore lint/suspicious/noTemplateCurlyInString: this is the shell's syntax
  const DEFAULTS = 'echo "${PYTHONPATH:-src}"';

  it("is left out for a script that gives PYTHONPATH a default", () => {
    const { run, guard } = guardedUser({ "test.sh": DEFAULTS, Makefile: "PYTHONPATH ?= src" });
    for (const command of [["sh", "-c", DEFAULTS], ["sh", "-c", "sh test.sh"], ["make"]])
      expect(guard(command)).not.toHaveProperty("PYTHONPATH");
    expect([run("bash test.sh"), run(DEFAULTS, ["bash", "-c"])]).toEqual(["src\n", "src\n"]);
    expect(run("echo $PYTHONPATH", ["bash", "-c"])).toMatch(/python\n$/);
  });

  it("is left out if such a default is in a script that another one starts, or in a Python program", () => {
    const { guard } = guardedUser({
      "ci.sh": "make test",
      Makefile: "test:\n\t./scripts/run",
      "scripts/run": ". scripts/env.sh; sh ci.sh",
      "scripts/env.sh": DEFAULTS,
      "main.py": "os.environ.setdefault('PYTHONPATH', 'src')",
      "loop.sh": "sh loop.sh",
    });
    expect(guard(["sh", "ci.sh"])).not.toHaveProperty("PYTHONPATH");
    expect(guard(["python3", "main.py"])).not.toHaveProperty("PYTHONPATH");
    expect(guard(["sh", "loop.sh"])).toHaveProperty("PYTHONPATH");
  });

  it.skipIf(!hasTool("python3"))("supplies KUBECONFIG to a child after the program has removed it", () => {
    const script = `import os, subprocess; del os.environ["KUBECONFIG"]; subprocess.run(["printenv", "KUBECONFIG"])`;
    expect(guardedUser({}, () => ({ PATH: process.env.PATH })).run(script, ["python3", "-c"])).toBe("/test's\n");
  });

  it.skipIf(!hasTool("python3"))("accepts variables that are bytes", () => {
    const script = `import os, subprocess
for env in (os.environb, {b"HOME": os.environb[b"HOME"]}): subprocess.run(["/usr/bin/printenv", "KUBECONFIG"], env=env)`;
    const { run } = guardedUser({}, () => ({ PATH: process.env.PATH }));
    expect(run(script, ["python3", "-c"])).toBe("/test's\n/test's\n");
  });

  it.skipIf(!hasTool("python3"))("supplies a missing KUBECONFIG, and runs the module that it hides", () => {
    const { run, write } = guardedUser({ "lib/sitecustomize.py": "print('own')" }, (home) => ({
      PATH: process.env.PATH,
      PYTHONPATH: `${home}/lib`,
    }));
    write(
      "parent.py",
      `import os
print(os.environ["KUBECONFIG"], flush=True)
import subprocess
for env in ({"HOME": os.environ["HOME"]}, {"HOME": "/other"}):
    subprocess.run(["/bin/sh", "-c", "echo [$KUBECONFIG]"], env=env)
    print(list(env), flush=True)`,
    );
    // A version manager's wrapper may run Python several times.
    expect(run("KUBECONFIG= python3 parent.py")).toMatch(/own\n\/test's\n\[\/test's]\n\['HOME']\n\[]\n\['HOME']\n$/);
  });
});

describe("the guards' variables", () =>
  it.each(['"/a b/mockube-guard.cjs"', "/a/mockube-guard.cjs"])(
    "can be taken off again, with the preload %s",
    (file) => {
      const { guard, plain } = guardedUser({}, (home) => ({
        BASH_ENV: path.join(home, "job"),
        PYTHONPATH: "lib",
        SHLVL: "1",
        NODE_OPTIONS: "--no-warnings",
      }));
      const guarded = { ...guard(), NODE_OPTIONS: `--require ${file} --no-warnings` };
      expect(withoutGuardVariables(guarded)).toEqual({ ...plain, MOCKUBE_OWN_KUBECONFIGS: expect.any(String) });
    },
  ));
