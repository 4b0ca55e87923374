"""stripe-sim as Stripe's own Python library sees it: requests, errors, retries, pages and signatures."""

import json
import os
import queue
import re
import subprocess
import tempfile
import threading
import time
import unittest
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import stripe

ROOT = Path(__file__).resolve().parents[3]
PATIENCE_S = 30


class Receiver(BaseHTTPRequestHandler):
    def do_POST(self):
        self.server.webhooks.put(
            (self.rfile.read(int(self.headers["content-length"])), self.headers["stripe-signature"])
        )
        self.send_response(200)
        self.end_headers()

    def log_message(self, *_):
        pass


class LibraryTest(unittest.TestCase):
    def setUp(self):
        ready = Path(self.enterContext(tempfile.TemporaryDirectory())) / "ready"
        command = [Path(os.environ["PROGRAMS"]) / "stripe-sim", "--listen=127.0.0.1:0", "--median=0s", "--rate=0"]
        process = subprocess.Popen([*command, "--ready-file", ready], env={"RUST_LOG": "error"})
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        deadline = time.monotonic() + PATIENCE_S
        while not ready.exists():
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.01)
        self.url = json.loads(ready.read_text())["url"]
        self.api = self.connect()

    def connect(self, key="sk_test_simulator", retries=0):
        return stripe.StripeClient(key, base_addresses={"api": self.url}, max_network_retries=retries).v1

    def behave(self, **changes):
        body, headers = json.dumps(changes).encode(), {"content-type": "application/json"}
        urllib.request.urlopen(
            urllib.request.Request(f"{self.url}/sim/behaviour", body, headers, method="PATCH")
        ).close()

    def create(self, key=None, **changes):
        params = {"amount": 5000, "currency": "eur", "allowed_payment_method_types": ["card"], "metadata": {"n": "é &"}}
        return self.api.payment_intents.create(params | changes, {"idempotency_key": key} if key else {})

    def pay(self, card="pm_card_visa", **params):
        token = self.api.test_helpers.confirmation_tokens.create({"payment_method": card})
        return self.api.payment_intents.confirm(self.create().id, {"confirmation_token": token.id} | params)

    def test_the_node_asks_for_the_version_of_the_library(self):
        source = (ROOT / "node/core/src/payments/provider/stripe/client.rs").read_text()
        self.assertEqual(re.search(r'STRIPE_VERSION: &str = "(.+)"', source)[1], stripe.api_version)

    def test_every_field_is_one_that_the_library_declares(self):
        def check(found):
            if isinstance(found, stripe.ListObject):
                found = found.data
            if isinstance(found, list):
                return sum(map(check, found))
            if not isinstance(found, stripe.StripeObject) or "object" not in found:
                return 0
            self.assertLessEqual(found.to_dict().keys(), type(found).__annotations__.keys(), found.object)
            return 1 + sum(check(found[name]) for name in found.to_dict())

        intent = self.pay()
        self.api.refunds.create({"payment_intent": intent.id, "amount": 100})
        self.pay("pm_card_createDispute")
        self.assertEqual(check(self.api.payment_intents.retrieve(intent.id, {"expand": ["latest_charge.refunds"]})), 3)
        self.assertEqual(check(self.api.balance_transactions.list({"expand": ["data.source"]})), 8)

    def test_refunds_end_at_the_total_and_are_listed_in_pages(self):
        intent = self.pay()
        self.assertEqual((intent.status, intent.metadata["n"]), ("succeeded", "é &"))
        made = [self.api.refunds.create({"payment_intent": intent.id, "amount": 1000}).id for _ in range(5)]
        listed = self.api.refunds.list({"payment_intent": intent.id, "limit": 2}).auto_paging_iter()
        self.assertEqual([refund.id for refund in listed], made[::-1])
        with self.assertRaises(stripe.InvalidRequestError) as raised:
            self.api.refunds.create({"payment_intent": intent.id, "amount": 1})
        self.assertEqual(raised.exception.code, "charge_already_refunded")

    def test_errors_have_the_classes_of_the_library(self):
        with self.assertRaises(stripe.CardError) as raised:
            self.pay("pm_card_chargeDeclined")
        self.assertEqual(raised.exception.error.decline_code, "generic_decline")
        self.assertRaises(stripe.AuthenticationError, self.connect("sk_test_wrong").payment_intents.retrieve, "pi_1")
        self.assertRaises(stripe.InvalidRequestError, self.create, payment_method_types=["card"])
        self.assertRaises(stripe.InvalidRequestError, self.create, amount=49)
        self.assertRaises(stripe.InvalidRequestError, self.api.payment_intents.cancel, self.pay().id)
        self.behave(calls_per_second_max=1)
        with self.assertRaises(stripe.RateLimitError):
            for _ in range(100):
                self.create()

    def test_a_key_repeats_its_response_even_a_500(self):
        first, again = self.create("one"), self.create("one")
        self.assertEqual((again.id, again.last_response.headers["idempotent-replayed"]), (first.id, "true"))
        self.assertRaises(stripe.IdempotencyError, self.create, "one", amount=6000)
        self.behave(shares={"error": 1})
        self.assertRaises(stripe.APIError, self.create, "two")
        self.behave(shares={"error": 0})
        self.assertRaises(stripe.APIError, self.create, "two")

    def test_the_retry_of_the_library_charges_once(self):
        params = {"confirmation_token": "ctoken_sim.confirm-reset-done.1"}
        self.assertEqual(self.connect(retries=2).payment_intents.confirm(self.create().id, params).status, "succeeded")
        self.assertEqual([line.amount for line in self.api.balance_transactions.list().data], [5000])

    def test_an_action_ends_on_its_page_and_in_a_signed_webhook(self):
        intent = self.pay("pm_card_authenticationRequired")
        self.assertEqual((intent.status, intent.next_action.type), ("requires_action", "use_stripe_sdk"))
        receiver = self.enterContext(ThreadingHTTPServer(("127.0.0.1", 0), Receiver))
        receiver.webhooks = queue.Queue()
        threading.Thread(target=receiver.serve_forever, daemon=True).start()
        self.addCleanup(receiver.shutdown)
        self.behave(webhooks={"url": f"http://127.0.0.1:{receiver.server_port}"})
        urllib.request.urlopen(f"{self.url}/sim/actions/{intent.id}", b"end=complete").close()
        body, signature = receiver.webhooks.get(timeout=PATIENCE_S)
        event = stripe.Webhook.construct_event(body, signature, "whsec_simulator")
        self.assertEqual((event.type, event.data.object.id), ("payment_intent.succeeded", intent.id))
        with self.assertRaises(stripe.SignatureVerificationError):
            stripe.Webhook.construct_event(body, signature, "whsec_another")
