"""Runs Purchase.java against a real node: `make test-java`."""

import base64
import hmac
import json
import os
import re
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

from servers import PATIENCE_S, ROOT, Node, Provider, Proxy, wait_for

SOURCE = ROOT / "sdk/java/Purchase.java"
PRICE = 50_000


def read_retry_table():
    """The reasons in the table of safe retries, each with whether a client retries it."""
    page = (ROOT / "docs/api/errors-and-retries.md").read_text(encoding="utf-8")
    table = page.split("## Safe retries")[1].split("\n## ")[0]
    rows = re.findall(r"^\| (`[A-Z_`, ]+`) \|.*\| (.*) \|$", table, re.MULTILINE)
    return {
        reason: action.startswith("Retry") or "or retry" in action
        for reasons, action in rows
        for reason in re.findall(r"\w+", reasons)
    }


def refuse(status=500, **error):
    """A fault of the proxy: an error in the node's format."""
    return lambda _: (status, json.dumps({"message": "injected", **error}).encode())


def encode(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


class PurchaseTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        classes = tempfile.TemporaryDirectory()
        cls.addClassCleanup(classes.cleanup)
        subprocess.run(["javac", "--release", "17", "-Xlint:all", "-Werror", "-d", classes.name, SOURCE], check=True)
        cls.compiled = ["-cp", classes.name, "Purchase"]

    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.provider = Provider(self.folder)
        self.addCleanup(self.provider.kill)
        self.node = Node(self.folder, self.provider.settings)
        self.addCleanup(self.node.kill)
        self.performance = self.node.sell("carmen", PRICE)

    def start(self, url=None, buyer="ann", key="k1", seats=("10", "11"), program=None, env=None):
        args = [url or self.node.url, self.performance, buyer, key, *seats]
        process = subprocess.Popen(
            ["java", "-XX:TieredStopAtLevel=1", *(program or self.compiled), *args],
            env=os.environ | {"LC_ALL": "C.UTF-8"} | (env or {}),
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            encoding="utf-8",
        )
        self.addCleanup(process.kill)
        return process

    def finish(self, process, status=0):
        output, _ = process.communicate(timeout=PATIENCE_S)
        self.assertEqual(process.returncode, status, output)
        return output

    def buy(self, status=0, **options):
        return self.finish(self.start(**options), status)

    def open_proxy(self, *faults):
        proxy = Proxy(self.node, faults)
        self.addCleanup(proxy.close)
        return proxy

    def restart_node(self, settings):
        self.node.kill()
        self.node.start(settings)

    def assert_bought_once(self, buyer="ann"):
        orders = self.node.call("Orders/ListOrders", parent=self.performance, buyerId=buyer)["orders"]
        self.assertEqual([(order["state"], order["seats"]) for order in orders], [("PAID", [10, 11])])
        totals = self.provider.read_totals()
        self.assertEqual((totals["payments"], totals["captured_amount"]), (1, 2 * PRICE))

    def test_source_file_buys_seats(self):
        self.assertIn("performances/carmen/orders/1 is PAID", self.buy(program=[SOURCE]))
        self.assert_bought_once()

    def test_free_seats_are_bought_although_the_reply_omits_the_amount(self):
        self.performance = self.node.sell("rehearsal", 0)
        self.assertIn("is PAID", self.buy())

    def test_taken_seats_are_named_and_not_retried(self):
        self.buy()
        output = self.buy(status=3, buyer="bob", key="k2", seats=["10", "11", "12"])
        self.assertIn("Seats 10,11 are taken", output)
        self.assertNotIn("retrying", output)
        self.assert_bought_once()

    def test_text_is_escaped_and_unescaped(self):
        buyer = 'a","seats":[1]} \\u0041 $1 김하은 🎫\\'
        self.buy(buyer=buyer)
        self.assert_bought_once(buyer)
        # The node has parsed the JSON if it objects to the id itself.
        self.assertRegex(self.buy(status=1, buyer="a\nb"), "buyer_id.*control char")
        proxy = self.open_proxy(refuse(code="internal", message=f"{buyer}\n\t"))
        self.assertIn(f"internal: {buyer}\n\t", self.buy(status=1, url=proxy.url))

    def test_hold_is_retried_after_the_node_is_killed_and_its_reply_is_lost(self):
        lost = []

        def lose_reply(forward):
            lost.append(forward())
            self.restart_node(self.provider.settings)

        proxy = self.open_proxy(lose_reply)
        self.buy(url=proxy.url)
        first, retry, payment = proxy.bodies
        self.assertEqual(first, retry)
        self.assertEqual(json.loads(payment)["hold"], json.loads(lost[0][1])["name"])
        self.assertNotEqual(json.loads(payment)["requestId"], json.loads(first)["requestId"])
        self.assert_bought_once()

    def test_payment_is_retried_after_the_node_is_killed_while_the_provider_charges(self):
        # With this key, the simulator takes the money and never replies.
        process = self.start(key="sim.silent-done.k1")
        wait_for("capture", lambda: self.provider.read_totals()["captured"])
        self.restart_node(self.provider.settings)
        self.assertIn("Orders/PayHold: retrying", self.finish(process))
        self.assert_bought_once()

    def test_each_documented_reason_is_retried_after_its_delay(self):
        reasons = [reason for reason, is_retried in read_retry_table().items() if is_retried]
        self.assertLessEqual({"OWNER_LOST", "OVERLOADED", "PAYMENT_UNKNOWN"}, set(reasons))
        # The code is one that is never retried, so only the reason can cause the retry.
        proxy = self.open_proxy(*(refuse(code="internal", reason=reason, retryDelayMs=7) for reason in reasons))
        output = self.buy(url=proxy.url)
        self.assertEqual(re.findall(r"retrying in 7 ms after (\w+)", output), reasons)
        self.assertEqual(proxy.bodies[:-1], [proxy.bodies[0]] * (len(reasons) + 1))
        self.assert_bought_once()

    def test_code_or_status_decides_without_a_known_reason(self):
        proxy = self.open_proxy(
            refuse(504, code="deadline_exceeded"),
            refuse(503, code="unavailable", reason="A_FUTURE_REASON"),
            lambda _: (502, b"<h1>Bad Gateway</h1>"),
            lambda _: (404, b"<h1>Not Found</h1>"),
        )
        self.assertIn("is not a reply of earlybird's API", self.buy(status=1, url=proxy.url))
        self.assertEqual(len(proxy.bodies), 4)

    def test_buyer_limit_is_not_retried(self):
        self.buy(seats=[str(seat) for seat in range(8)])
        output = self.buy(status=1, key="k2")
        self.assertIn("LIMIT_REACHED", output)
        self.assertNotIn("retrying", output)

    def test_node_without_a_provider_is_not_retried(self):
        self.restart_node({})
        output = self.buy(status=1)
        self.assertIn("PAYMENTS_OFF", output)
        self.assertNotIn("Orders/PayHold: retrying", output)

    def test_unknown_outcome_names_the_request_to_resend(self):
        self.node.kill()
        output = self.buy(status=4, program=["-DretrySeconds=1", *self.compiled])
        self.assertRegex(output, 'The outcome of Seating/HoldSeats is unknown.*"requestId"')

    def test_token_is_sent(self):
        secret = os.urandom(32).hex()
        (self.folder / "secret").write_text(secret)
        auth = {"ENABLED": "true", "ISSUER": "shop", "AUDIENCE": "seats", "HS256_SECRET_FILE": f"{self.folder}/secret"}
        self.restart_node(self.provider.settings | {f"EARLYBIRD_AUTH__{name}": value for name, value in auth.items()})
        claims = {"sub": "shop", "iss": "shop", "aud": "seats", "roles": ["bff"], "exp": int(time.time()) + 600}
        signed = ".".join(encode(json.dumps(part).encode()) for part in [{"alg": "HS256", "typ": "JWT"}, claims])
        token = f"{signed}.{encode(hmac.digest(secret.encode(), signed.encode(), 'sha256'))}"
        self.buy(status=1)
        self.assertIn("is PAID", self.buy(env={"EARLYBIRD_TOKEN": token}))

    def test_bad_arguments_get_the_usage(self):
        self.assertRegex(self.buy(status=2, seats=["A3"]), 'not "A3".\nUsage')
        self.assertIn("Usage", self.buy(status=2, seats=[]))
