"""The marker, and the header that names the copy of mockube."""

import json
import re
import sys
from pathlib import Path

import pytest

import pytest_mockube
from pytest_mockube.command import find_command
from pytest_mockube.header import describe_copies

NAMESPACE = "apiVersion: v1\nkind: Namespace\nmetadata: {{ name: {} }}\n"


@pytest.fixture
def run(pytester, monkeypatch):
    monkeypatch.setenv("PYTHONPATH", str(Path(pytest_mockube.__file__).parents[1]))

    def run(tests, ini="", around=()):
        pytester.makeini(f"[pytest]\naddopts = -p pytest_mockube.plugin --strict-markers\n{ini}")
        pytester.makepyfile(tests)
        return pytester.run(*around, sys.executable, "-m", "pytest")

    return run


def test_merges_markers_and_shares_origins(run, pytester):
    pytester.makefile(".yaml", common=NAMESPACE.format("common"), own=NAMESPACE.format("own"))
    tests = """
        import os, pytest
        pytestmark = pytest.mark.mockube(clock="manual", manifests="own.yaml")
        uids = []

        @pytest.mark.parametrize("turn", [1, 2])
        def test_has_a_fork_of_one_origin(cluster, turn):
            assert len(cluster.list("nodes")) == 1 and cluster.get("namespace/common")
            uids.append(cluster.get("namespace/own")["metadata"]["uid"])
            cluster.delete("namespace/own", within=60)
            assert len(set(uids)) == 1

        @pytest.mark.mockube(clock="real")
        def test_prefers_the_closest_marker(cluster):
            assert cluster.get("namespace/own")["metadata"]["uid"] not in uids
            with pytest.raises(Exception, match=r'start it with @pytest.mark.mockube.clock="manual". to'):
                cluster.clock.advance(1)

        def test_gets_a_cluster_without_the_fixture():
            assert "server: https://" in open(os.environ["KUBECONFIG"]).read()
    """
    run(tests, "mockube_args = --nodes 1\nmockube_manifests = common.yaml").assert_outcomes(passed=4)


def test_explains_wrong_markers(run):
    wrong = {
        'clok="manual"': 'there is no option clok, only *Did you mean "clock"?',
        '"manual"': "it takes only keyword arguments*",
        'args="--nodes 1"': "args must be a list, such as*",
        "kubernetes_version=1.35": "kubernetes_version must be a string*",
        'manifests=["absent.yaml"]': "apply: there is no file or folder*",
    }
    tests = "".join(f"@pytest.mark.mockube({given})\ndef test_{number}(cluster): pass\n" for number, given in enumerate(wrong))
    result = run(f"import pytest\n{tests}")
    result.assert_outcomes(errors=len(wrong))
    result.stdout.fnmatch_lines([f"pytest.mark.mockube: {message}" for message in wrong.values()])


def test_header_names_the_copy_that_runs_mockube_exec(run):
    version = json.loads((Path(__file__).parents[3] / "package.json").read_text())["version"]
    result = run("def test(): pass", around=[*find_command(), "exec", "--"])
    result.stdout.fnmatch_lines([f"mockube: the cluster of `mockube exec`, {version} at *", f"mockube, for tests with flags of their own: {version} at *"])


def test_header_tells_the_wheels_copy_from_another(tmp_path, monkeypatch):
    own, node, other = tmp_path / "dist/cli/main.js", tmp_path / "node", tmp_path / "bin/mockube"
    for file, text in {own: "", node: "", other: "#!/bin/sh\necho 1.0.0\n", tmp_path / "package.json": '{"version": "7.0.0"}'}.items():
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        file.chmod(0o755)
    monkeypatch.setattr("pytest_mockube.command.OWN", own)
    monkeypatch.setattr("pytest_mockube.command.OWN_NODE", node)
    monkeypatch.delenv("MOCKUBE_COMMAND", raising=False)
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PATH", str(tmp_path))
    assert describe_copies(None, False) == [f"mockube: 7.0.0 at {node} {own}, the wheel's own copy"]
    monkeypatch.setenv("PATH", str(other.parent))
    assert describe_copies(None, False) == [f"mockube: 1.0.0 at {other}, NOT the wheel's own copy, which is 7.0.0"]
    assert "'absent' was not found" in describe_copies("absent", False)[0]


def test_replays_a_failed_test_alone(run, pytester, monkeypatch):
    pytester.makefile(".yaml", own=NAMESPACE.format("own"))
    tests = """
        import pytest

        @pytest.mark.mockube(clock="manual", manifests="own.yaml")
        @pytest.mark.parametrize("turn", TURNS)
        def test_fails(cluster, turn):
            for copy in (cluster.fork(seed=0), cluster):
                copy.apply("{ apiVersion: v1, kind: ConfigMap, metadata: { name: a } }")
                metadata = copy.get("configmap/a")["metadata"]
                print("created", metadata["uid"], metadata["creationTimestamp"])
            raise ValueError
    """

    def play(turns):
        output = run(tests.replace("TURNS", turns)).stdout.str()
        return re.findall("^created .*", output, re.MULTILINE)[-2:], re.findall("MOCKUBE_REPLAY=(.*)", output)[-1]

    created, value = play("[1, 2]")
    assert created[0] != created[1]
    monkeypatch.setenv("MOCKUBE_REPLAY", value)
    assert play("[2]") == (created, value)
