"""The closing report of successes that were assumed."""

import sys
from importlib.util import find_spec
from pathlib import Path

import pytest

import pytest_mockube

CHECK = """
JOB = '''{ apiVersion: batch/v1, kind: Job, metadata: { name: verify }, spec: { template: { spec: { restartPolicy: Never,
  containers: [{ name: c, image: example.com/shop, command: [sh, -c, 'shop status | grep ok'] }] } } } }'''

def check(cluster):
    cluster.apply(JOB)
    cluster.wait("job/verify", "complete", within=60)
"""
LINE = "job/verify in namespace default, container c: it needs the result of shop"


@pytest.fixture(autouse=True)
def importable(monkeypatch):
    monkeypatch.setenv("PYTHONPATH", str(Path(pytest_mockube.__file__).parent.parent))


@pytest.mark.parametrize("args", [[], pytest.param(["-n", "1"], marks=pytest.mark.skipif(not find_spec("xdist"), reason="needs pytest-xdist"))])
def test_follows_the_session_once(pytester, args):
    pytester.makepyfile(CHECK + "test_a = test_b = check")
    result = pytester.runpytest_subprocess("-p", "pytest_mockube.plugin", *args)
    result.assert_outcomes(passed=2)
    assert result.stderr.str().count(LINE) == 1
    assert '@pytest.mark.mockube(args=["--fail-on-assumption"])' in result.stderr.str()


def test_is_printed_without_pytest(pytester):
    script = pytester.makepyfile(CHECK + "import pytest_mockube\ncheck(pytest_mockube.start())")
    assert LINE in pytester.run(sys.executable, script).stderr.str()


def test_a_notice_about_a_mapping_is_printed_at_the_start(pytester):
    pytester.makefile(".yaml", mapping="run: [{ image: example.com/shop, command: [sh] }]")
    script = pytester.makepyfile("import sys, pytest_mockube\npytest_mockube.start(['--config', 'mapping.yaml'])\nsys.exit('started')")
    # The notice says that the program has the pod's network, or why this machine cannot provide it.
    notice, last = pytester.run(sys.executable, script).stderr.lines
    assert "example.com/shop" in notice
    assert last == "started"
