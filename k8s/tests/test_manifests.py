"""Applies every overlay and example to a real control plane, and starts a node from the first pod of each overlay."""

import json
import os
import re
import secrets
import socket
import tempfile
import unittest
from functools import partial
from pathlib import Path
from urllib.error import HTTPError
from urllib.parse import urlsplit
from urllib.request import Request

from control_plane import run_control_plane
from credentials import Credentials
from pods import mount_volumes, move_to_loopback, read_environment
from programs import (
    PROGRAMS,
    PROVIDER_KEY,
    ROOT,
    WAIT_SECONDS_MAX,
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
        for namespace in OVERLAYS.glob("*/namespace.yaml"):
            cls.cluster.kubectl("apply", "--filename", namespace)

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

    def create_secret(self, name: str, *sources: str) -> None:
        self.cluster.kubectl("--namespace=earlybird", "create", "secret", "generic", name, *sources)
        self.addCleanup(self.cluster.kubectl, "--namespace=earlybird", "delete", "secret", name)

    def deploy_production(self, overlay: str, *more_secrets: str) -> None:
        """Creates the Secrets that docs/operations/kubernetes.md lists, and applies the overlay."""
        create = self.create_secret
        create(
            "earlybird-secrets",
            f"--from-literal=EARLYBIRD_STORE__URL={self.enterContext(run_postgres())}",
            f"--from-literal=EARLYBIRD_PAYMENTS__TOSS__SECRET_KEY={PROVIDER_KEY}",
            *more_secrets,
        )
        create("earlybird-cluster", f"--from-literal=key={secrets.token_hex(32)}")
        create("earlybird-auth", f"--from-literal=jwks.json={self.credentials.format_jwks()}")
        files = [self.credentials.certificate, self.credentials.key, self.credentials.authority]
        create("earlybird-tls", *(f"--from-file={file}" for file in files))
        self.deploy(self.extend_overlay(overlay, components=[os.path.relpath(WITHOUT_OPERATOR, self.folder)]))
        # The pods would keep these settings in the next test.
        delete = ["delete", "statefulsets,pods", "--selector=app.kubernetes.io/name=earlybird"]
        self.addCleanup(self.cluster.kubectl, "--namespace=earlybird", *delete)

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
        self.deploy_production("production")
        environment = self.start_node("earlybird")
        issuer, audience = environment["EARLYBIRD_AUTH__ISSUER"], environment["EARLYBIRD_AUTH__AUDIENCE"]
        roles = ["tickets-admin", "tickets-shop", "tickets-house"]
        token = self.credentials.sign_token(iss=issuer, aud=audience, sub="shop", roles=roles)
        (self.folder / "token").write_text(token)
        self.open_sample_sale(environment, "--token-file", self.folder / "token")
        endpoint = f"https://{environment['EARLYBIRD_GRPC__LISTEN']}"
        with self.assertRaisesRegex(HTTPError, "401"):
            Buyer(endpoint, self.credentials.tls).hold_seat()
        self.assertEqual(Buyer(endpoint, self.credentials.tls, token).buy_seat()["state"], "PAID")

    def start_shop(self, node: str) -> tuple[str, str]:
        """Starts a pod's shop, and returns its address on loopback and its public one."""
        listing = ["get", "pods", "--selector=app.kubernetes.io/name=earlybird-shop", "--output=json"]
        pod = json.loads(self.cluster.kubectl("--namespace=earlybird", *listing))["items"][0]
        root = self.folder / "shop"
        environment = mount_volumes(self.cluster, pod, read_environment(self.cluster, pod), root)
        port, status = find_free_ports(2)
        config = root / "etc/earlybird/shop/shop.toml"
        settings = config.read_text().replace("/etc/", f"{root}/etc/").replace("0.0.0.0:9091", f"127.0.0.1:{status}")
        config.write_text(settings)
        environment |= {"NODE": node, "HOST": "127.0.0.1", "PORT": str(port)}
        shop = self.enterContext(run_server(root, PROGRAMS / "earlybird-shop", "--config", config, env=environment))
        shop.wait_for(partial(fetch, f"http://127.0.0.1:{status}/readyz"))
        return f"http://127.0.0.1:{port}", re.findall(r'(?m)^url = "(.*)"', settings)[0]

    def test_shop_node_mails_the_sign_in_code_of_a_buyer(self) -> None:
        mail_server = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        mail_server.settimeout(WAIT_SECONDS_MAX)
        smtp_url = f"smtp://127.0.0.1:{mail_server.getsockname()[1]}"
        self.deploy_production("shop", f"--from-literal=EARLYBIRD_MAIL__SMTP_URL={smtp_url}")
        environment = self.start_node("earlybird")
        key = run(PROGRAMS / "earlybird", "keys", "create", "shop", "--role=bff", env=environment)
        values = {"token": key, "secret": secrets.token_hex(32), "toss-client-key": "test_gck_simulator"}
        self.create_secret("earlybird-shop", *(f"--from-literal={name}={value}" for name, value in values.items()))
        shop, origin = self.start_shop(f"https://{environment['EARLYBIRD_GRPC__LISTEN']}")

        self.assertIn(origin, json.loads(environment["EARLYBIRD_BROWSERS__ORIGINS"]))
        fetch(f"https://{environment['EARLYBIRD_BROWSERS__LISTEN']}/scanner/", self.credentials.tls)
        headers = {"host": urlsplit(origin).netloc, "origin": origin}
        fetch(Request(f"{shop}/sign-in", b"email=ann%40example.com", headers))
        mail_server.accept()[0].close()
        # No network plugin runs here, so the policy is only read.
        internet = self.cluster.get("earlybird", "networkpolicy", "earlybird")["spec"]["egress"][-1]
        self.assertLessEqual({465, 587}, {rule["port"] for rule in internet["ports"]})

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
