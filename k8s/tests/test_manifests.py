"""Applies every overlay and example to a real control plane, and starts a node from the first pod of each overlay."""

import json
import os
import secrets
import tempfile
import unittest
from functools import partial
from pathlib import Path
from urllib.error import HTTPError

from control_plane import run_control_plane
from credentials import Credentials
from pods import mount_volumes, move_to_loopback, read_environment
from programs import (
    PROGRAMS,
    PROVIDER_KEY,
    ROOT,
    Buyer,
    CommandFailed,
    fetch,
    find_free_ports,
    run,
    run_postgres,
    run_provider,
    run_server,
)

OVERLAYS = ROOT / "k8s/overlays"
EXAMPLES = ROOT / "k8s/examples"
WITHOUT_OPERATOR = ROOT / "k8s/components/without-prometheus-operator"


class Manifests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.work = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="earlybird-kubernetes-"))).resolve()
        cls.credentials = Credentials(cls.work)
        cls.cluster = cls.enterClassContext(run_control_plane(cls.work, cls.credentials))
        # The examples and the dry runs need the namespaces.
        for overlay in OVERLAYS.iterdir():
            cls.cluster.kubectl("apply", "--filename", overlay / "namespace.yaml")

    def setUp(self):
        self.folder = Path(tempfile.mkdtemp(dir=self.work))

    def extend_overlay(self, name, **fields):
        """Writes an operator's own overlay on top of one of ours."""
        kustomization = {"resources": [os.path.relpath(OVERLAYS / name, self.folder)], **fields}
        (self.folder / "kustomization.yaml").write_text(json.dumps(kustomization))
        return self.folder

    def deploy(self, kustomization):
        """Applies a kustomization, and waits until the namespace's security policy has admitted all of its pods."""
        applied = json.loads(self.cluster.apply(kustomization, "--output=json"))["items"]
        workloads = [item for item in applied if item["kind"] in ("StatefulSet", "Deployment")]
        self.assertTrue(workloads)
        for workload in workloads:
            name = f"{workload['kind']}/{workload['metadata']['name']}"
            kubectl = partial(self.cluster.kubectl, "--namespace", workload["metadata"]["namespace"])
            try:
                kubectl("wait", name, f"--for=jsonpath={{.status.replicas}}={workload['spec']['replicas']}")
            except CommandFailed:
                self.fail(f"{name} did not get its pods:\n{kubectl('events', '--types=Warning')}")

    def create_production_secrets(self):
        """Creates the Secrets that docs/operations/kubernetes.md lists."""
        create = partial(self.cluster.kubectl, "--namespace=earlybird", "create", "secret", "generic")
        create(
            "earlybird-secrets",
            f"--from-literal=EARLYBIRD_STORE__URL={self.enterContext(run_postgres())}",
            f"--from-literal=EARLYBIRD_PAYMENTS__TOSS__SECRET_KEY={PROVIDER_KEY}",
        )
        create("earlybird-cluster", f"--from-literal=key={secrets.token_hex(32)}")
        create("earlybird-auth", f"--from-literal=jwks.json={self.credentials.format_jwks()}")
        files = [self.credentials.certificate, self.credentials.key, self.credentials.authority]
        create("earlybird-tls", *(f"--from-file={file}" for file in files))

    def start_node(self, namespace):
        """Starts the first pod's node, waits for its probes, and returns its environment."""
        pod = self.cluster.get(namespace, "pod", "earlybird-0")
        (container,) = pod["spec"]["containers"]
        provider = self.enterContext(run_provider(self.folder))
        environment = mount_volumes(self.cluster, pod, read_environment(self.cluster, pod), self.folder)
        named_ports = {port["name"]: port["containerPort"] for port in container["ports"]}
        ports = dict(zip(named_ports.values(), find_free_ports(len(named_ports)), strict=True))
        environment = move_to_loopback(environment, ports) | {"EARLYBIRD_PAYMENTS__TOSS__BASE_URL": provider}
        node = self.enterContext(run_server(self.folder, PROGRAMS / "earlybird", *container["args"], env=environment))
        for probe in ["startupProbe", "livenessProbe", "readinessProbe"]:
            request = container[probe]["httpGet"]
            node.wait_for(partial(fetch, f"http://127.0.0.1:{ports[named_ports[request['port']]]}{request['path']}"))
        return environment

    def open_sample_sale(self, environment, *flags):
        run(PROGRAMS / "earlybirdctl", "init", self.folder, env=environment)
        run(PROGRAMS / "earlybirdctl", *flags, "apply", self.folder / "sale.toml", "--yes", env=environment)

    def test_every_overlay_has_a_test(self):
        for overlay in OVERLAYS.iterdir():
            prefix = f"test_{overlay.name.replace('-', '_')}_node_"
            self.assertTrue(any(name.startswith(prefix) for name in dir(self)), f"No test starts with {prefix}")

    def test_dev_node_holds_a_seat_and_stores_it_on_its_volume(self):
        self.deploy(OVERLAYS / "dev")
        environment = self.start_node("earlybird-dev")
        endpoint = f"http://{environment['EARLYBIRD_GRPC__LISTEN']}"
        self.open_sample_sale(environment, "--endpoint", endpoint)
        self.assertIn("/holds/", Buyer(endpoint).hold_seat()["name"])
        self.assertTrue((self.folder / "var/lib/earlybird/earlybird.db").is_file())

    def test_production_node_sells_a_seat_over_tls_and_only_with_a_token(self):
        self.create_production_secrets()
        self.deploy(self.extend_overlay("production", components=[os.path.relpath(WITHOUT_OPERATOR, self.folder)]))
        environment = self.start_node("earlybird")
        issuer, audience = environment["EARLYBIRD_AUTH__ISSUER"], environment["EARLYBIRD_AUTH__AUDIENCE"]
        token = self.credentials.sign_token(iss=issuer, aud=audience, sub="shop", roles=["admin", "bff"])
        (self.folder / "token").write_text(token)
        self.open_sample_sale(environment, "--token-file", self.folder / "token")
        endpoint = f"https://{environment['EARLYBIRD_GRPC__LISTEN']}"
        with self.assertRaisesRegex(HTTPError, "401"):
            Buyer(endpoint, self.credentials.tls).hold_seat()
        self.assertEqual(Buyer(endpoint, self.credentials.tls, token).buy_seat()["state"], "PAID")

    def test_production_needs_the_operator_for_its_monitoring(self):
        with self.assertRaisesRegex(CommandFailed, r'(?s)no matches for kind "PrometheusRule".*"ServiceMonitor"'):
            self.cluster.apply(OVERLAYS / "production", "--dry-run=server")

    def test_examples_get_their_pods(self):
        for example in sorted(EXAMPLES.iterdir()):
            with self.subTest(example.name):
                self.deploy(example)

    def test_unknown_field_is_refused(self):
        mistake = [{"op": "add", "path": "/spec/replica", "value": 1}]
        patch = {"target": {"kind": "StatefulSet"}, "patch": json.dumps(mistake)}
        with self.assertRaisesRegex(CommandFailed, 'unknown field "spec.replica"'):
            self.cluster.apply(self.extend_overlay("dev", patches=[patch]), "--dry-run=server")


if __name__ == "__main__":
    unittest.main()
