"""Keeps a ConfigMap for each Greeting."""

import kopf
import kubernetes


@kopf.on.create("greetings")
@kopf.on.update("greetings")
def write(name, namespace, spec, **_):
    wanted = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}, "data": {"text": spec["text"]}}
    kopf.adopt(wanted)
    kubernetes.config.load_incluster_config()
    client = kubernetes.dynamic.DynamicClient(kubernetes.client.ApiClient())
    client.resources.get(api_version="v1", kind="ConfigMap").server_side_apply(wanted, namespace=namespace, field_manager="greetings")
    return {"text": spec["text"]}


@kopf.on.delete("greetings")
def leave(body, spec, **_):
    kopf.info(body, reason="Deleted", message=f"goodbye to {spec['text']}")
