"""Turns a pod into the environment and the files of a process on this machine."""

import base64
import re


def read_data(cluster, pod, kind, name):
    data = cluster.get(pod["metadata"]["namespace"], kind, name).get("data", {})
    return {key: base64.b64decode(value).decode() if kind == "secret" else value for key, value in data.items()}


def read_environment(cluster, pod):
    """The variables that a kubelet would give the pod's container."""
    (container,) = pod["spec"]["containers"]
    environment = {}
    for source in container.get("envFrom", []):
        ((field, reference),) = source.items()
        environment |= read_data(cluster, pod, field.removesuffix("Ref").lower(), reference["name"])
    for variable in container["env"]:
        match variable:
            case {"value": text}:
                value = re.sub(r"\$\((\w+)\)", lambda reference: environment[reference[1]], text)
            case {"valueFrom": {"fieldRef": {"fieldPath": path}}}:
                value = pod["metadata"][path.removeprefix("metadata.")]
            case {"valueFrom": {"configMapKeyRef": {"name": name, "key": key}}}:
                value = read_data(cluster, pod, "configmap", name)[key]
            case {"valueFrom": {"secretKeyRef": {"name": name, "key": key}}}:
                value = read_data(cluster, pod, "secret", name)[key]
            case _:
                raise ValueError(f"This test cannot resolve the variable {variable}")
        environment[variable["name"]] = value
    return environment


def mount_volumes(cluster, pod, environment, root):
    """Creates the pod's volumes under `root`, and returns the environment with its paths moved there."""
    volumes = {volume["name"]: volume for volume in pod["spec"]["volumes"]}
    for mount in pod["spec"]["containers"][0]["volumeMounts"]:
        folder = root / mount["mountPath"].lstrip("/")
        folder.mkdir(parents=True)
        match volumes.get(mount["name"]):
            case {"secret": {"secretName": source}}:
                files = read_data(cluster, pod, "secret", source)
            case {"configMap": {"name": source}}:
                files = read_data(cluster, pod, "configmap", source)
            case _:
                files = {}
        for name, content in files.items():
            (folder / name).write_text(content)
    path_start = re.compile(r"(^|^sqlite://|:)/(?=etc/|var/)")
    return {name: path_start.sub(rf"\g<1>{root}/", value) for name, value in environment.items()}


def move_to_loopback(environment, ports):
    """Replaces the host of every listen address and HTTP URL. `ports` maps the container's ports to free ones."""

    def replace(address):
        port = f":{ports[int(address['port'])]}" if address["port"] else ""
        return f"{address['scheme'] or ''}127.0.0.1{port}"

    address = re.compile(r"^(0\.0\.0\.0|(?P<scheme>https?://)[^:/]+)(:(?P<port>\d+))?")
    return {name: address.sub(replace, value) for name, value in environment.items()}
