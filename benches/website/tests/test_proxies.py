"""The proxy settings of `init --live`, before servers that only say who they are."""

import http.client
import os
import subprocess
import tempfile
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread

from proxies import DOMAIN, ProxyPorts, make_certificate, prepare_caddy, prepare_nginx
from servers import find_port, is_listening, wait_until

CDN, TOSS, STRANGER = "127.0.0.9", "127.0.0.7", "127.0.0.3"
PROXIES = {"caddy": prepare_caddy, "nginx": prepare_nginx}


class Upstream(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200)
        self.send_header("Upstream-Port", self.connection.getsockname()[1])
        self.end_headers()

    def log_message(self, *_: object) -> None:
        pass


class ProxiesTest(unittest.TestCase):
    def start_upstream(self) -> int:
        server = self.enterContext(ThreadingHTTPServer(("127.0.0.1", 0), Upstream))
        Thread(target=server.serve_forever, args=[0.01]).start()
        self.addCleanup(server.shutdown)
        return server.server_port

    def start_proxy(self, name: str, shop: int, webhooks: int) -> Path:
        """Edits the settings as their comments ask for a CDN, and returns the folder with the logs."""
        folder = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="earlybird-proxies-")))
        folder.chmod(0o711)
        init = [Path(os.environ["PROGRAMS"]) / "earlybirdctl", "init", "--live", "--domain", DOMAIN, "--provider=toss"]
        subprocess.run(init, cwd=folder, check=True, capture_output=True)
        changes = {
            "192.0.2.0/24": CDN,
            "# set_real_ip_from": "set_real_ip_from",
            "# real_ip_header": "real_ip_header",
            "13.124.18.147": TOSS,
            ":9090": f":{webhooks}",
        }
        for file in [folder / "Caddyfile", folder / "nginx.conf"]:
            for old, new in changes.items():
                file.write_text(file.read_text().replace(old, new))
        make_certificate(folder)
        self.front = find_port()
        command = PROXIES[name](folder, ProxyPorts(self.front, find_port(), [shop], [find_port()], has_tls=False))
        output = self.enterContext((folder / "output.log").open("w"))
        proxy = self.enterContext(subprocess.Popen(command, cwd=folder, stdout=output, stderr=output))
        self.addCleanup(proxy.terminate)
        wait_until(name, lambda: is_listening(self.front) or proxy.poll() is not None)
        self.assertIsNone(proxy.poll(), (folder / "output.log").read_text())
        return folder

    def send(self, path: str, sender: str, headers: dict[str, str]) -> http.client.HTTPResponse:
        connection = http.client.HTTPConnection("127.0.0.1", self.front, timeout=50, source_address=(sender, 0))
        self.addCleanup(connection.close)
        connection.request("GET", path, headers={"Host": f"tickets.{DOMAIN}", **headers})
        return connection.getresponse()

    def check_logs(self, name: str) -> None:
        stopped_shop = find_port()
        folder = self.start_proxy(name, stopped_shop, find_port())
        link = "/performances/a/orders/1?secret=hidden"
        for path in [link, "/performances/a/transfers/hidden", "/v1/venues/a"]:
            answer = self.send(path, STRANGER, {"Referer": f"https://tickets.{DOMAIN}{link}"})
            self.assertIn(answer.status, [502, 503])

        def read_logs() -> str:
            return "".join(log.read_text() for log in folder.glob("*.log"))

        wait_until("log of three faults", lambda: read_logs().count(f'tickets.{DOMAIN}"') >= 3)
        self.assertIn(f"127.0.0.1:{stopped_shop}", read_logs())
        self.assertNotIn("hidden", read_logs())

    def test_logs_show_a_stopped_shop_and_no_secret(self) -> None:
        for name in PROXIES:
            with self.subTest(name):
                self.check_logs(name)

    def test_only_webhooks_of_toss_reach_the_node_also_through_a_cdn(self) -> None:
        shop, node = self.start_upstream(), self.start_upstream()
        for name in PROXIES:
            self.start_proxy(name, shop, node)
            for sender, forwarded_for, reaches_node in [
                (TOSS, "", True),
                (CDN, TOSS, True),
                (CDN, f"{STRANGER}, {TOSS}", True),
                (CDN, f"{TOSS}, {STRANGER}", False),
                (CDN, "", False),
                (STRANGER, TOSS, False),
            ]:
                with self.subTest(name, sender=sender, forwarded_for=forwarded_for):
                    headers = {"X-Forwarded-For": forwarded_for} if forwarded_for else {}
                    answer = self.send("/webhooks/toss", sender, headers)
                    expected = (200, str(node)) if reaches_node else (403, None)
                    self.assertEqual((answer.status, answer.headers["Upstream-Port"]), expected)
            self.assertEqual(self.send("/metrics", TOSS, {}).headers["Upstream-Port"], str(shop))
