"""The recipes in the docs, run as they are printed."""

import sys
from importlib.util import find_spec
from pathlib import Path

import pytest

from pytest_mockube.command import find_command

PACKAGE = Path(__file__).parent.parent


@pytest.fixture
def copy_recipe(pytester, monkeypatch):
    monkeypatch.setenv("PYTHONPATH", str(PACKAGE / "src"))
    pytester.makeini("[pytest]\naddopts = -p pytest_mockube.plugin\nmockube_redirect = true")

    def copy(name, page="README.md"):
        _, rest = (PACKAGE / page).read_text(encoding="utf-8").split(f"# {name}\n")
        (pytester.path / name).write_text(rest.partition("```")[0])

    return copy


def test_setup_for_one_module(copy_recipe, pytester):
    copy_recipe("test_shop.py")
    pytester.makepyfile(test_then="def test_it(cluster):\n    assert 'shop' not in str(cluster.list('namespaces'))")
    pytester.runpytest_subprocess().assert_outcomes(passed=2)


def test_plain_unittest(copy_recipe, pytester):
    copy_recipe("test_plain.py")
    pytester.run(*find_command(), "exec", "--", sys.executable, "-m", "unittest").stderr.fnmatch_lines(["Ran 1 test*", "OK"])


@pytest.mark.skipif(not find_spec("kubernetes"), reason="needs kubernetes")
def test_in_cluster_configuration(copy_recipe, pytester):
    copy_recipe("conftest.py", "../../docs/testing.md")
    pytester.makepyfile(
        """
        from kubernetes import client, config

        config.load_incluster_config()
        core = client.CoreV1Api()

        def test_it(cluster):
            core.create_namespace({"metadata": {"name": "shop"}})
            cluster.get("namespace/shop")
        """
    )
    pytester.runpytest_subprocess().assert_outcomes(passed=1)
