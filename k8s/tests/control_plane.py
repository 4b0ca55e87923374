"""etcd, kube-apiserver and the workload controllers on loopback. They create pods, but no kubelet runs them."""

import json
import os
from contextlib import ExitStack, contextmanager

from programs import fetch, find_free_ports, run, run_server

# The user's variables could name another cluster or a proxy.
ENVIRONMENT = {"PATH": os.environ["PATH"]}


class Cluster:
    def __init__(self, folder, port, credentials):
        self.folder = folder
        self.config = folder / "kubeconfig"
        server = {"server": f"https://127.0.0.1:{port}", "certificate-authority": credentials.authority}
        user = {"client-certificate": credentials.certificate, "client-key": credentials.key}
        config = {
            "clusters": [{"name": "test", "cluster": server}],
            "users": [{"name": "test", "user": user}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
            "current-context": "test",
        }
        self.config.write_text(json.dumps(config, default=str))

    def kubectl(self, *arguments):
        return run("kubectl", "--kubeconfig", self.config, *arguments, env=ENVIRONMENT | {"HOME": self.folder})

    def apply(self, kustomization, *flags):
        return self.kubectl("apply", "--validate=strict", "--warnings-as-errors", "--kustomize", kustomization, *flags)

    def get(self, namespace, kind, name):
        return json.loads(self.kubectl("get", "--namespace", namespace, kind, name, "--output=json"))


@contextmanager
def run_control_plane(folder, credentials):
    api_port, *etcd_ports = find_free_ports(3)
    clients, peers = (f"http://127.0.0.1:{port}" for port in etcd_ports)
    cluster = Cluster(folder, api_port, credentials)
    with ExitStack() as stack:

        def start(*command):
            return stack.enter_context(run_server(folder, *command, env=ENVIRONMENT))

        start(
            "etcd",
            f"--listen-client-urls={clients}",
            f"--advertise-client-urls={clients}",
            f"--listen-peer-urls={peers}",
            f"--initial-advertise-peer-urls={peers}",
            f"--initial-cluster=default={peers}",
        ).wait_for(lambda: fetch(f"{clients}/health"))
        start(
            "kube-apiserver",
            f"--etcd-servers={clients}",
            "--bind-address=127.0.0.1",
            f"--secure-port={api_port}",
            "--advertise-address=127.0.0.1",
            # The reconciler refuses a loopback address.
            "--endpoint-reconciler-type=none",
            "--service-cluster-ip-range=10.96.0.0/24",
            "--authorization-mode=RBAC",
            f"--client-ca-file={credentials.authority}",
            f"--tls-cert-file={credentials.certificate}",
            f"--tls-private-key-file={credentials.key}",
            f"--service-account-issuer=https://127.0.0.1:{api_port}",
            f"--service-account-key-file={credentials.key}",
            f"--service-account-signing-key-file={credentials.key}",
        ).wait_for(lambda: cluster.kubectl("get", "--raw=/readyz"))
        start(
            "kube-controller-manager",
            f"--kubeconfig={cluster.config}",
            "--controllers=statefulset,deployment,replicaset",
            "--leader-elect=false",
            "--secure-port=0",
        )
        yield cluster
