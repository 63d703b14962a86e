"""Runs languages/scenarios.json, whose format is described in test/testing/scenarios.system.test.ts."""

import json
import os
from datetime import timedelta
from pathlib import Path

import pytest

from pytest_mockube import MockubeError

SCENARIOS = json.loads((Path(__file__).parents[2] / "scenarios.json").read_text(encoding="utf-8"))


def ref(about):
    return f"{about.kind}/{about.name}"


def calls(cluster, monkeypatch):
    def getenv(name):
        return "the cluster's kubeconfig" if os.environ.get(name) == cluster.kubeconfig else os.environ.get(name, "")

    def advance(ms):
        before = cluster.clock.now()
        return str((cluster.clock.advance(int(ms) / 1000) - before) // timedelta(milliseconds=1))

    def why(name):
        explanation = cluster.why(name)
        return ",".join(f"{reason.by} {ref(reason.about)}" for reason in explanation.reasons) + f"\n{explanation.text}"

    def check():
        report = cluster.check()
        findings = ",".join(f"{finding.code} {ref(finding.object)}" for finding in report.findings)
        return f"passed: {json.dumps(report.passed)}, findings: {findings}\n{report.text}"

    def fetch(url):
        response = cluster.fetch(url)
        return f"{response.status} {response.headers['Content-Type']} {response.text}"

    def user(name, group):
        made = cluster.user(name, groups=[group])
        return f"{made.name} {','.join(made.groups)} {json.dumps(cluster.url in Path(made.kubeconfig).read_text().split())}"

    return {
        "setenv": monkeypatch.setenv,
        "apply": cluster.apply,
        "wait": cluster.wait,
        "get": lambda name: json.dumps(cluster.get(name)),
        "list": lambda kind: ",".join(item["metadata"]["name"] for item in cluster.list(kind)),
        "delete": cluster.delete,
        "startDelete": lambda name: cluster.delete(name, wait=False),
        "settle": cluster.settle,
        "diagnose": cluster.diagnose,
        "waitForHits": lambda: cluster.fault(error=500).wait_for_hits(),
        "events": lambda name: ",".join(f"{event.type} {event.reason} {ref(event.involved_object)}" for event in cluster.events(name)),
        **{call.__name__: call for call in (getenv, advance, why, check, fetch, user)},
    }


def as_parameter(scenario):
    options = {name.replace("kubernetesVersion", "kubernetes_version"): value for name, value in scenario.get("options", {}).items()}
    return pytest.param(scenario, id=scenario["name"], marks=pytest.mark.mockube(**options))


@pytest.fixture(params=[as_parameter(scenario) for scenario in SCENARIOS])
def steps(request, monkeypatch):
    for name, value in request.param.get("env", {}).items():
        monkeypatch.setenv(name, value)
    return request.param["steps"]


def test_scenario(steps, cluster, monkeypatch):
    monkeypatch.setenv("MOCKUBE_WAIT_TIMEOUT_MS", "60000")
    for step in steps:
        name, *args = step["call"]
        call = calls(cluster, monkeypatch)[name]
        expected = {key: value["python"] if isinstance(value, dict) else value for key, value in step.items()}
        if "fails" in expected:
            with pytest.raises(MockubeError) as error:
                call(*args)
            assert expected["fails"] in str(error.value), step
            continue
        result = call(*args)
        assert result == expected.get("returns", result), step
        if "contains" in expected:
            assert expected["contains"] in result, step
