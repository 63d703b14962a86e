"""The plugin as its users have it: with their options, and where something is missing."""

import os
import shlex
import shutil
import signal
import subprocess
import sys
import textwrap
import time
from pathlib import Path
from types import SimpleNamespace

import pytest

import pytest_mockube
from pytest_mockube.command import find_command

SOURCE = str(Path(pytest_mockube.__file__).parent.parent)


@pytest.fixture
def project(pytester, monkeypatch):
    """A project with tests: `project(ini, tests)` runs them as people do."""
    monkeypatch.setenv("PYTHONPATH", SOURCE)

    def run(ini, tests, *around):
        pytester.makeini("[pytest]\naddopts = -p pytest_mockube.plugin\n" + textwrap.dedent(ini))
        pytester.makepyfile(tests)
        return pytester.run(*around, sys.executable, "-m", "pytest")

    return run


@pytest.mark.parametrize("flag", ["--config mockube.yaml", "--config=mockube.yaml"])
def test_finds_config_file_from_subfolder(pytester, monkeypatch, flag):
    monkeypatch.setenv("PYTHONPATH", SOURCE)
    pytester.makeini(f"[pytest]\naddopts = -p pytest_mockube.plugin\nmockube_args = {flag}")
    pytester.makefile(".yaml", mockube="nodes: 1")
    folder = pytester.mkdir("tests")
    (folder / "test_nodes.py").write_text("def test_nodes(cluster):\n    assert len(cluster.list('nodes')) == 1\n")
    monkeypatch.chdir(folder)
    pytester.run(sys.executable, "-m", "pytest").assert_outcomes(passed=1)


def test_options(project, pytester):
    folder = pytester.mkdir("manifests")
    (folder / "job.yaml").write_text(
        "apiVersion: batch/v1\nkind: CronJob\nmetadata: { name: night }\nspec:\n  schedule: '0 * * * *'\n  jobTemplate:\n    spec:\n      template:\n"
        "        spec: { restartPolicy: Never, containers: [{ name: main, image: busybox }] }\n"
    )
    result = project(
        """
        mockube_manifests = manifests
        mockube_args = --clock manual --nodes 1
        """,
        """
        from datetime import timedelta

        def test_time_moves_by_hand(cluster):
            before = cluster.clock.now()
            assert cluster.clock.advance("1h") - before == timedelta(hours=1)
            assert len(cluster.request("GET", "/apis/batch/v1/jobs")["items"]) == 1

        def test_nothing_has_happened_yet(cluster):
            assert cluster.request("GET", "/apis/batch/v1/jobs")["items"] == []
            assert len(cluster.request("GET", "/api/v1/nodes")["items"]) == 1
        """,
    )
    result.assert_outcomes(passed=2)


USES = "def test_uses(cluster):\n    assert cluster.request('GET', '/api/v1/namespaces/shop')\n"


def test_the_limit_for_the_start_can_be_changed(project, monkeypatch):
    monkeypatch.setenv("MOCKUBE_START_TIMEOUT_MS", "1")
    result = project("mockube_args = --nodes 1", USES)
    result.assert_outcomes(errors=1)
    assert "within 0.001 seconds. To raise the timeout, set MOCKUBE_START_TIMEOUT_MS" in result.stdout.str()


@pytest.mark.parametrize(
    ("ini", "says"),
    [
        ("mockube_command = no-such-mockube", "The command 'no-such-mockube' was not found."),
        ("mockube_args = --nodes many", "mockube did not start. Its output:"),
        ("mockube_manifests = missing", "mockube_manifests: apply: there is no file or folder"),
    ],
)
def test_wrong_options_are_explained_without_a_trace(project, ini, says):
    result = project(ini, USES)
    result.assert_outcomes(errors=1)
    result.stdout.fnmatch_lines([f"*{says}*"])
    result.stdout.no_fnmatch_line("*Traceback*")


def test_where_mockube_is_missing(project, monkeypatch):
    monkeypatch.delenv("MOCKUBE_COMMAND", raising=False)
    monkeypatch.setenv("PATH", "/usr/bin:/bin")
    if shutil.which("mockube"):
        monkeypatch.setenv("PATH", "")
    project("", USES).stdout.fnmatch_lines(["The command mockube was not found.", "*npm link*", "*node_modules*", "*MOCKUBE_COMMAND=*"])


def test_that_of_the_project_comes_first(project, pytester, monkeypatch):
    [program] = find_command()
    monkeypatch.delenv("MOCKUBE_COMMAND", raising=False)
    bin = pytester.mkdir("node_modules") / ".bin"
    bin.mkdir()
    (bin / "mockube").symlink_to(program)
    assert find_command() == [str(bin / "mockube")]
    project("", "def test_uses(cluster):\n    cluster.wait('namespace/default')\n").assert_outcomes(passed=1)


def test_its_own_comes_last(pytester, monkeypatch):
    own = pytester.makefile(".js", main="")
    monkeypatch.setattr("pytest_mockube.command.OWN", own)
    monkeypatch.delenv("MOCKUBE_COMMAND", raising=False)
    bin = pytester.mkdir("bin")
    monkeypatch.setenv("PATH", str(bin))
    with pytest.raises(pytest_mockube.MockubeError, match="needs Node 26"):
        find_command()
    for name in ("node", "mockube"):
        (bin / name).touch(mode=0o755)
        if name == "node":
            assert find_command() == [str(bin / "node"), str(own)]
    assert find_command() == [str(bin / "mockube")]


@pytest.fixture
def wheel(pytester, monkeypatch):
    """The files of a platform wheel, with a Node that prints its arguments, and the command that pip writes."""
    own, node = pytester.makefile(".js", main=""), pytester.path / "node"
    node.write_text('#!/bin/sh\necho "$PPID" "$PATH" "$@"\nexit 7\n')
    script = pytester.mkdir("venv") / "mockube"
    script.write_text(f"#!{sys.executable}\nfrom pytest_mockube.command import main\nraise SystemExit(main())\n")
    for program in (node, script):
        program.chmod(0o755)
    monkeypatch.setattr("pytest_mockube.command.OWN", own)
    monkeypatch.setattr("pytest_mockube.command.OWN_NODE", node)
    monkeypatch.delenv("MOCKUBE_COMMAND", raising=False)
    monkeypatch.setenv("PATH", str(script.parent))
    return [str(node), str(own)]


def test_uses_the_bundled_node_and_not_its_own_command(wheel):
    assert find_command() == wheel


def test_finds_a_mockube_behind_its_own_command(wheel, pytester, monkeypatch):
    other = pytester.mkdir("bin") / "mockube"
    other.touch(mode=0o755)
    monkeypatch.setenv("PATH", f"{os.environ['PATH']}:{other.parent}")
    assert find_command() == [str(other)]


def test_skips_an_npm_copy_that_has_no_node(wheel, pytester, monkeypatch):
    npm = pytester.path / "node_modules" / ".bin" / "mockube"
    npm.parent.mkdir(parents=True)
    npm.write_text("#!/usr/bin/env node\n")
    npm.chmod(0o755)
    assert find_command() == wheel
    monkeypatch.setenv("PATH", os.path.dirname(wheel[0]))
    assert find_command() == [str(npm)]


def test_command_becomes_the_bundled_server(wheel, monkeypatch):
    monkeypatch.setenv("MOCKUBE_COMMAND", "mockube")
    monkeypatch.setenv("PYTHONPATH", os.path.dirname(pytest_mockube.__path__[0]))
    code = f"import pathlib, pytest_mockube.command as c; c.OWN_NODE, c.OWN = map(pathlib.Path, {wheel!r}); c.main()"
    result = subprocess.run([sys.executable, "-c", code, "up"], capture_output=True, text=True, check=False)
    assert (result.returncode, result.stdout) == (7, f"{os.getpid()} {os.environ['PATH']} {wheel[1]} up\n")


def test_below_mockube_exec_it_takes_forks_of_that_cluster(project, pytester):
    command = find_command()
    make = f"{sys.executable} -c 'import pytest_mockube as m; m.start().apply(dict(apiVersion=\"v1\", kind=\"Namespace\", metadata=dict(name=\"shop\")))'"
    result = project("", USES, *command, "exec", "--", "sh", "-c", f'kubectl create namespace shop && {make} && exec "$@"', "sh")
    result.assert_outcomes(passed=1)


def test_no_variable_leads_elsewhere(request, monkeypatch):
    theirs = {"KUBERNETES_SERVICE_HOST": "10.96.0.1", "KUBE_CONFIG_PATH": "/theirs", "HELM_KUBEAPISERVER": "https://production"}
    for name, value in theirs.items():
        monkeypatch.setenv(name, value)
    own = request.getfixturevalue("cluster")
    assert [os.environ.get(name) for name in theirs] == [None, own.kubeconfig, None]


HOOKS = """
    import os, pytest
    at_the_top = os.environ.get("KUBECONFIG")
    @pytest.fixture(scope="session", autouse=True)
    def prepared():
        assert os.environ["KUBECONFIG"] == at_the_top
        yield
        assert os.environ["KUBECONFIG"] == at_the_top
    def test_without():
        assert os.environ["KUBECONFIG"] == at_the_top
        assert "none-because-no-test-with-a-cluster-runs" in open(at_the_top).read()
    def test_with(cluster):
        assert os.environ["KUBECONFIG"] == cluster.kubeconfig
"""


def test_fixtures_and_tests_without_a_cluster_find_none(project, monkeypatch):
    monkeypatch.setenv("KUBECONFIG", "/theirs")
    project("", HOOKS).assert_outcomes(passed=2)


def test_projects_that_ask_for_no_cluster_keep_theirs(project, monkeypatch):
    monkeypatch.setenv("KUBECONFIG", "/theirs")
    tests = "import os\ntop = os.environ['KUBECONFIG']\ndef test(): assert top == os.environ['KUBECONFIG'] == '/theirs'"
    project("", tests).assert_outcomes(passed=1)


def test_clients_that_are_made_later_find_it_where_another_was_loaded(request, monkeypatch):
    loaded = []
    monkeypatch.setitem(sys.modules, "kubernetes.client", SimpleNamespace(Configuration=SimpleNamespace(_default="theirs")))
    monkeypatch.setitem(sys.modules, "kubernetes.config", SimpleNamespace(load_kube_config=loaded.append))
    assert loaded == [request.getfixturevalue("cluster").kubeconfig]


def test_nothing_stays_when_the_process_has_ended(tmp_path):
    code = "import pytest_mockube as m; c = m.start(); f = c.fork(); c.stop(); open(c.kubeconfig).close(); open(f.kubeconfig).close()"
    subprocess.run([sys.executable, "-c", code], check=True, env={**os.environ, "PYTHONPATH": SOURCE, "TMPDIR": str(tmp_path)})
    assert list(tmp_path.iterdir()) == []


def test_clients_that_were_imported_before_find_it_too(request, monkeypatch):
    # they read the variable when they are imported
    client = SimpleNamespace(KUBE_CONFIG_DEFAULT_LOCATION="~/.kube/config")
    monkeypatch.setitem(sys.modules, "kubernetes.config.kube_config", client)
    own = request.getfixturevalue("cluster")
    assert client.KUBE_CONFIG_DEFAULT_LOCATION == own.kubeconfig == os.environ["KUBECONFIG"]


@pytest.mark.parametrize("wrapper", [[], ["sh", "-c", '"$@"; exit', "sh"]])
def test_nothing_stays_when_the_tests_are_killed(monkeypatch, wrapper):
    monkeypatch.setenv("MOCKUBE_COMMAND", shlex.join([*wrapper, *find_command()]))
    code = "import pytest_mockube as m, os, time; c = m.start(); print(open(c.kubeconfig).read(), flush=True); time.sleep(60)"
    with subprocess.Popen([sys.executable, "-c", code], stdout=subprocess.PIPE, text=True, env={**os.environ, "PYTHONPATH": SOURCE}) as tests:
        pid = next(int(line.split(":")[1]) for line in tests.stdout if " pid: " in line)
        tests.send_signal(signal.SIGKILL)
    deadline = time.monotonic() + 10
    while runs(pid) and time.monotonic() < deadline:
        time.sleep(0.05)
    assert not runs(pid)


def runs(pid):
    try:
        os.kill(pid, 0)
    except ProcessLookupError:
        return False
    # one that has ended may not have been collected yet
    stat = Path(f"/proc/{pid}/stat")
    return not stat.exists() or stat.read_text().rpartition(")")[2].split()[0] != "Z"


def test_a_failed_test_says_what_is_wrong_in_its_cluster(project):
    result = project(
        "",
        """
        import pytest

        def test_fails(cluster):
            cluster.apply("{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {containers: [{name: web, image: 'nginx:9.99'}]}}")
            cluster.wait("pod/web", lambda pod: "Pull" in str(pod["status"]), within=30)
            with pytest.raises(Exception):
                cluster.request("POST", "/api/v1/namespaces/none/configmaps", {"metadata": {"name": "a"}})
            assert False

        def test_stops_its_cluster(cluster):
            cluster.stop()
            assert False
        """,
    )
    result.assert_outcomes(failed=2)
    result.stdout.fnmatch_lines(["*- mockube -*", "Not ready in this test's cluster:", "*nginx:9.99*", "Refused requests:", "*404 create configmaps/a *"])


def test_the_report_of_a_test_case_precedes_its_cleanup(project):
    result = project(
        "",
        """
        import pytest, unittest

        class Steps:
            @pytest.fixture(autouse=True)
            def take(self, cluster):
                self.cluster = cluster

            def go_wrong(self):
                self.cluster.apply("{apiVersion: v1, kind: Pod, metadata: {name: far}, spec: {nodeSelector: {a: b}, containers: [{name: c, image: nginx}]}}")
                self.addCleanup(self.cluster.delete, "pod/far", within=30)
                self.cluster.settle()
                self.fail()

        class TestBody(Steps, unittest.TestCase):
            def test_it(self): self.go_wrong()

        class TestSetUp(TestBody):
            def setUp(self): self.go_wrong()

        class TestAsync(Steps, unittest.IsolatedAsyncioTestCase):
            async def test_it(self): self.go_wrong()
        """,
    )
    result.assert_outcomes(failed=3)
    assert result.stdout.str().count("far fits no node") == 3


def test_saves_the_cluster_of_a_failed_test(project, pytester, monkeypatch):
    monkeypatch.setenv("MOCKUBE_KEEP_ON_FAILURE", "1")
    result = project("", "def test_it(cluster):\n    assert False")
    [config] = pytester.path.glob(".mockube/failed-tests/*/mockube.yaml")
    result.stdout.fnmatch_lines([f"To open this test's cluster, run: mockube up --config {config}"])
