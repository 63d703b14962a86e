"""What mypy must accept and reject. It is never run. In strict mode, an ignore that is not needed is an error."""

from datetime import timedelta
from typing import assert_type

from kubernetes.client.api_client import ApiClient
from kubernetes.client.models.v1_pod import V1Pod

from pytest_mockube import Cluster


def accepted(cluster: Cluster, pod: V1Pod) -> None:
    assert_type(cluster.client, ApiClient)
    assert_type(cluster.user("jane").client, ApiClient)
    assert_type(cluster.check().findings[0].object.name, str)
    assert_type(cluster.why(pod).reasons[0].below[0].sentence, str)
    assert_type(cluster.fetch("http://web").status, int)
    cluster.apply(pod, [pod])
    cluster.patch(pod, pod)
    cluster.wait(pod, within=timedelta(minutes=1))
    cluster.fault(verb=["update", "patch"], error=429, retry_after=1, delay=0.5)


def rejected(cluster: Cluster) -> None:
    cluster.fault(verbb="update")  # type: ignore[call-arg]
    cluster.fault(error="409")  # type: ignore[arg-type]
    cluster.requests(error=409)  # type: ignore[call-arg]
    cluster.get(7)  # type: ignore[arg-type]
    print(cluster.events()[0].raeson)  # type: ignore[attr-defined]
