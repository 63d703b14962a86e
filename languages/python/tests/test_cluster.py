"""What tests do with their cluster."""

import json
import socket
import ssl
import subprocess
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from types import SimpleNamespace

import pytest

from pytest_mockube import ApiError, Applied, Cluster, MockubeError, WaitError, start

SHOP = Path(__file__).parent / "shop"
SETTINGS = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "settings"}, "data": {"color": "blue"}}
CONFIGMAPS = "/api/v1/namespaces/default/configmaps"


def names(cluster: Cluster) -> list:
    return [item["metadata"]["name"] for item in cluster.request("GET", CONFIGMAPS)["items"]]


@pytest.mark.parametrize("turn", [1, 2])
def test_each_test_has_a_cluster_of_its_own(cluster, turn):
    assert names(cluster) == ["kube-root-ca.crt"]
    cluster.apply(SETTINGS)
    assert names(cluster) == ["kube-root-ca.crt", "settings"]


def test_a_folder_is_applied_and_becomes_ready(cluster):
    applied = cluster.apply(SHOP, namespace="shop")
    assert applied == [Applied("v1", "Namespace", "shop"), Applied("apps/v1", "Deployment", "web", "shop")]
    for item in applied:
        cluster.wait(item)
    assert cluster.wait("deployment/web", "available", namespace="shop")["status"]["readyReplicas"] == 2


def test_other_clients_find_the_cluster(cluster):
    cluster.apply(SETTINGS)
    kubectl = ["kubectl", "get", "configmap", "settings", "-o", "jsonpath={.data.color}"]
    assert subprocess.run(kubectl, check=True, capture_output=True, text=True).stdout == "blue"
    request = urllib.request.Request(f"{cluster.url}{CONFIGMAPS}/settings", headers={"Authorization": f"Bearer {cluster.token}"})
    with urllib.request.urlopen(request, context=ssl.create_default_context(cafile=cluster.ca_file)) as answer:
        assert json.load(answer)["data"] == {"color": "blue"}


@pytest.mark.parametrize(
    ("encoding", "newline"),
    [("utf-8", "\n"), ("utf-8-sig", "\r\n"), ("utf-16", "\r\n")],
)
def test_files_are_read_as_people_save_them(cluster, tmp_path, encoding, newline):
    lines = ["# colours", "apiVersion: v1", "kind: ConfigMap", "metadata: { name: settings }", "data: { color: grün }", ""]
    (tmp_path / "settings.yaml").write_bytes(newline.join(lines).encode(encoding))
    assert cluster.wait(cluster.apply(str(tmp_path / "settings.yaml"))[0])["data"] == {"color": "grün"}


def test_objects_of_the_kubernetes_package_are_applied(cluster):
    # its models name their fields in this way
    def model(**fields):
        return SimpleNamespace(**fields, attribute_map={name: name.replace("api_v", "apiV") for name in fields})

    cluster.apply(model(api_version="v1", kind="ConfigMap", metadata=model(name="settings", labels={"app_name": "shop"}), immutable=None))
    assert cluster.wait("configmap/settings")["metadata"]["labels"] == {"app_name": "shop"}


def test_errors_name_file_and_line(cluster, tmp_path):
    (tmp_path / "a.yaml").write_text(json.dumps(SETTINGS))
    (tmp_path / "b.yaml").write_text("---\n# the rest\n---\napiVersion: v1\nkind: ConfigMap\nmetadata: { name: other }\ndate: { a: b }\n")
    with pytest.raises(ApiError) as found:
        cluster.apply(tmp_path)
    assert str(found.value).startswith(f'{tmp_path}/b.yaml, line 4: ConfigMap in version "v1" cannot be handled as a ConfigMap')
    assert 'unknown field "date"' in str(found.value)
    # nothing was applied
    assert names(cluster) == ["kube-root-ca.crt"]


@pytest.mark.parametrize(
    ("given", "says"),
    [
        ("missing.yaml", "there is no file or folder 'missing.yaml' in "),
        (7, "apply takes text, files, folders and objects, not int"),
        ("kind: ConfigMap\nmetadata: {}", "the text: not a Kubernetes object: it has no apiVersion"),
    ],
)
def test_what_cannot_be_applied(cluster, given, says):
    with pytest.raises(MockubeError) as found:
        cluster.apply(given)
    assert says in str(found.value)


def test_who_waits_in_vain_is_told_why(cluster):
    cluster.apply("apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: { name: data }\nspec: { accessModes: [ReadWriteOnce], storageClassName: fast, resources: { requests: { storage: 1Gi } } }")
    with pytest.raises(WaitError) as found:
        cluster.wait("pvc/data", within=0.1)
    assert "fast" in str(found.value)
    assert isinstance(found.value, TimeoutError)


def test_faults_hit_and_requests_are_recorded(cluster):
    cluster.apply(SETTINGS)
    path = f"{CONFIGMAPS}/settings"
    with cluster.fault(verb=["update", "patch"], resource="configmaps", error=429, retry_after=1, times=1) as fault:
        with pytest.raises(ApiError) as refused:
            cluster.request("PUT", path, SETTINGS)
        cluster.request("PUT", path, SETTINGS)
        assert (refused.value.code, fault.hits) == (429, 1)
    assert fault.hits == 1
    assert [event["responseStatus"]["code"] for event in cluster.requests(verb="update", resource="configmaps")] == [429, 200]
    cluster.forget_requests()
    assert cluster.requests() == []


def test_a_held_write_is_stored_before_its_response(cluster):
    with ThreadPoolExecutor() as pool, cluster.fault(hold=True) as fault:
        with pytest.raises(WaitError, match="0 of 1 hits"):
            fault.wait_for_hits(within=0)
        response = pool.submit(cluster.request, "POST", CONFIGMAPS, SETTINGS)
        fault.wait_for_hits(within=60)
        assert "settings" in names(cluster) and not response.done()
    assert response.result()["metadata"]["name"] == "settings"


def test_a_lag_is_in_seconds(cluster):
    cluster.fault(lag=2)
    assert cluster.request("GET", "/mockube/faults")["faults"][0]["options"] == {"lag": "2000ms"}


def test_34_6_words_of_kubectl_in_faults_and_requests(cluster):
    cluster.forget_requests()
    with cluster.fault(verb="get", resource="configmap", error=503, delay_ms=1, times=1) as fault:
        with pytest.raises(ApiError):
            cluster.request("GET", f"{CONFIGMAPS}/kube-root-ca.crt")
        assert fault.hits == 1
    assert len(cluster.requests(resource="cm")) == 1
    with pytest.raises(ApiError, match='Did you mean "configmaps"?'):
        cluster.requests(resource="configmpas")
    with pytest.raises(ValueError, match="an empty list matches nothing"):
        cluster.fault(name=[], error=500)


def test_a_snapshot_comes_back(cluster):
    before = cluster.snapshot()
    cluster.apply(SETTINGS)
    cluster.restore(before)
    assert names(cluster) == ["kube-root-ca.crt"]


def test_a_fork_of_a_fork(cluster):
    cluster.apply(SETTINGS)
    with cluster.fork() as other:
        other.request("DELETE", f"{CONFIGMAPS}/settings")
        assert names(other) == ["kube-root-ca.crt"]
    assert names(cluster) == ["kube-root-ca.crt", "settings"]
    # where the file is missing, kubectl looks for another cluster
    assert other.url in Path(other.kubeconfig).read_text()


def test_forks_end_with_their_cluster(cluster):
    first = cluster.fork()
    second = first.fork()
    first.stop()
    for target in (first, second):
        with pytest.raises(MockubeError):
            names(target)
    second.stop()


def test_the_cluster_of_the_session_can_do_the_same(mockube_server, cluster):
    for target in (mockube_server, cluster):
        before = len(target.requests(resource="configmaps"))
        names(target)
        assert len(target.requests(resource="configmaps")) == before + 1
        assert target.dns.startswith("127.0.0.1:")


def test_objects_are_read_and_deleted(cluster):
    cluster.apply({**SETTINGS, "metadata": {"name": "settings", "labels": {"app": "shop"}, "finalizers": ["example.com/keep"]}})
    settings = cluster.get("cm/settings")
    assert settings["data"] == {"color": "blue"}
    assert cluster.list("configmaps", labels={"app": "shop"}) == [settings]
    assert len(cluster.list("cm", all_namespaces=True, fields="metadata.name=kube-root-ca.crt")) > 1
    cluster.delete(settings, wait=False)
    with pytest.raises(WaitError, match="is not deleted"):
        cluster.delete(settings, within=0.01)
    cluster.delete("cm/none", ignore_not_found=True)
    with pytest.raises(ApiError, match="not found") as refused:
        cluster.get("cm/none")
    assert refused.value.code == 404
    assert cluster.requests() == []


def test_logs_and_exec(cluster):
    cluster.apply(SHOP, namespace="shop")
    web = cluster.wait("deployment/web", namespace="shop", within=30)
    assert len(cluster.logs(web, tail=1).splitlines()) == 1
    result = cluster.exec(web, ["sh", "-c", "cat; echo a,b >&2; exit 3", ""], stdin="grün")
    assert (result.stdout, result.stderr, result.code) == ("grün", "a,b\n", 3)
    with pytest.raises(TypeError, match="list of strings"):
        cluster.exec(web, "ls")


def test_wait_takes_a_function(cluster):
    cluster.apply(SHOP, namespace="shop")
    web = cluster.wait("deployment/web", lambda web: web["status"].get("readyReplicas") == 2, namespace="shop", within="30s")
    assert web["status"]["readyReplicas"] == 2
    with pytest.raises(WaitError, match=r'(?s)did not satisfy the predicate within 0\.2 s\. Last state:.*"readyReplicas":2'):
        cluster.wait(web, lambda web: False, within=0.2)
    with pytest.raises(KeyError):
        cluster.wait(web, lambda web: web["mine"])
    with pytest.raises(TypeError, match="wait takes a state"):
        cluster.wait(web, 3)


def test_patches_scales_and_waits_by_labels(cluster):
    web = cluster.apply(SHOP, namespace="shop")[1]
    pods = {"labels": {"app": "web"}, "namespace": "shop"}
    assert cluster.patch(web, {"spec": {"revisionHistoryLimit": 1}})["spec"]["revisionHistoryLimit"] == 1
    assert cluster.patch(web, [{"op": "replace", "path": "/spec/replicas", "value": 3}])["spec"]["replicas"] == 3
    assert len(cluster.wait("pods", count=3, within=60, **pods)) == 3
    with pytest.raises(WaitError, match="expected 4 pods"):
        cluster.wait("pods", count=4, within=0.01, **pods)
    with pytest.raises(ApiError, match="must be a JSON object"):
        cluster.patch(web, "replicas: 1")
    assert cluster.scale(web, 0)["spec"]["replicas"] == 0
    assert cluster.wait("pods", "deleted", within=60, **pods) == []


def test_forwards_a_port_in_a_cluster_with_a_client_certificate():
    with start(["--environment", "kind-full"]) as cluster:
        web = cluster.wait(cluster.apply(SHOP, namespace="shop")[1], within=60)
        with socket.create_connection(("127.0.0.1", cluster.port_forward(web, 80))) as connection:
            connection.sendall(b"GET / HTTP/1.0\r\n\r\n")
            assert b"Welcome to nginx" in connection.makefile("rb").read()


def test_takes_model_objects_in_place_of_names_and_patches(cluster):
    def model(class_name, **fields):
        return type(class_name, (), {**fields, "attribute_map": {field: field for field in fields}})()

    cluster.apply(SETTINGS)
    # The items of a list have neither a kind nor an apiVersion.
    item = model("V1ConfigMap", kind=None, metadata=model("V1ObjectMeta", name="settings", namespace="default"))
    assert cluster.patch(item, model("V1ConfigMap", data={"color": "red"}))["data"] == {"color": "red"}
    assert cluster.why(item).object.name == "settings"
    with pytest.raises(TypeError, match="must have a kind and a name"):
        cluster.get(model("V1ConfigMap", metadata=None))


def test_names_fault_options_as_python_does(cluster):
    with pytest.raises(ApiError, match='there is no option retry_afer, .*Did you mean "retry_after"'):
        cluster.fault(error=429, retry_afer=1)
    assert cluster.fault(error=429, retryAfter=1).hits == 0
    with cluster.fault(partition="node/node-0", from_="apiserver"), cluster.fault(power_off="node-0"):
        listed = [fault["options"] for fault in cluster.request("GET", "/mockube/faults")["faults"]]
        assert listed[1:] == [{"partition": "node/node-0", "from": "apiserver"}, {"powerOff": "node-0"}]


def test_refuses_an_object_as_the_target_of_a_fault(cluster):
    node = cluster.get("node/node-0")
    for target in (node, [node]):
        with pytest.raises(TypeError, match="a fault takes names"):
            cluster.fault(partition=target)


def test_fetches_with_a_method_headers_and_a_body(cluster):
    headers = {"Authorization": f"Bearer {cluster.token}", "Content-Type": "application/json"}
    response = cluster.fetch(f"https://kubernetes{CONFIGMAPS}", method="POST", headers=headers, body=json.dumps(SETTINGS))
    assert (response.status, response.json()["data"]) == (201, {"color": "blue"})
    with pytest.raises(ApiError) as error:
        cluster.fetch("https://kubernetes", namespace="kube-system")
    assert error.value.reason == "ENOTFOUND"


def test_takes_the_timeout_of_a_predicate_from_the_environment(cluster, monkeypatch):
    monkeypatch.setenv("MOCKUBE_WAIT_TIMEOUT_MS", "50")
    with pytest.raises(WaitError, match=r"within 0\.05 s"):
        cluster.wait("namespace/default", lambda _: False)


def test_names_the_arguments_of_start_outside_a_fixture():
    with start() as origin, origin.fork() as cluster, pytest.raises(ApiError, match=r'pytest_mockube.start\(\["--clock", "manual"\]\)'):
        cluster.clock.advance(1)


def test_findings_say_whether_they_have_a_fix(cluster):
    cluster.apply('{apiVersion: v1, kind: Pod, metadata: {name: b}, spec: {restartPolicy: Never, containers: [{name: c, image: busybox, command: ["false"]}]}}')
    cluster.wait("pod/b", "failed", within=60)
    assert [finding.has_fix for finding in cluster.check().findings] == [False]


def test_the_server_leaves_the_default_port_of_the_web_ui_free(mockube_server):
    assert ":6480/" not in mockube_server.request("GET", "/mockube/status")["page"]


def test_apply_names_its_size_limit(cluster):
    with pytest.raises(ApiError, match="limit is 67108864"):
        cluster.apply("# " + "x" * (65 << 20) + "\n")
