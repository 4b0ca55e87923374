"""Small on-sales through the proxies that `init --live` sets up."""

import http.client
import ipaddress
import os
import signal
import socket
import unittest
import uuid
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path

from proxies import DOMAIN
from rejections import open_sale
from scenarios import WITHOUT_EXPIRY, require_sellout, sell_with_faults
from servers import Setup, open_website, wait_until

SETUP = Setup(Path(os.environ["PROGRAMS"]), Path(os.environ["PROGRAMS"]))
SMALL = "--seats 30 --buyers 120 --tries 5 --vip-share 0.1 --think-time 500ms --burst 0s"
VISITORS = ipaddress.ip_network("198.18.0.0/15").hosts()


def freeze(server):
    """Waits until the server stands still, because it can answer for a moment after the signal."""
    server.send_signal(signal.SIGSTOP)
    os.waitid(os.P_PID, server.pid, os.WSTOPPED)


@unittest.skipIf(os.environ.get("EARLYBIRD_SKIP_POSTGRES") == "1", "it needs PostgreSQL")
class WebsiteTest(unittest.TestCase):
    def send(self, port, path, body=None, **headers):
        connection = http.client.HTTPConnection("127.0.0.1", port, timeout=50)
        self.addCleanup(connection.close)
        # A shop takes this test for its proxy, and gives each address one budget of guests.
        visitor = {"Host": f"tickets.{DOMAIN}", "X-Forwarded-For": str(next(VISITORS))}
        connection.request("POST" if body else "GET", path, body, visitor | headers)
        return connection

    def test_sale_survives_a_shop_a_node_and_the_mail_server(self):
        with open_website(replace(SETUP, nodes=3, shops=2)) as site:
            run = sell_with_faults(site, f"{SMALL} --duration 50s --mail-outage 3s")
        self.assertGreater(run.report["cache_hits"], 4 * 120)

    def test_frozen_node_and_frozen_shop_are_passed_over(self):
        with open_website(replace(SETUP, nodes=2, shops=2, has_tls=False)) as site, ThreadPoolExecutor(16) as crowd:
            name, front = open_sale(site), site.ports.front
            for server in (site.nodes[1], site.shops[1]):
                freeze(server)
            targets = [(site.ports.shops[0], f"/{name}"), (front, f"/{name}"), (front, f"/v1/{name}/seats")]
            sent = [self.send(port, path) for port, path in targets * 4]
            json = {"Content-Type": "application/json"}
            sent += [self.send(front, "/earlybird.v1.Seating/GetSeatMap", "{}", **json) for _ in range(4)]
            # The node has answered a call without a token.
            self.assertEqual(list(crowd.map(lambda one: one.getresponse().status, sent)), [200] * 12 + [401] * 4)

    def test_waiting_room_sells_out_through_caddy(self):
        with open_website(replace(SETUP, proxy="caddy")) as site:
            run = require_sellout(
                site.run_rush(f"{SMALL} --room " + WITHOUT_EXPIRY.replace("--release 0.15", "--release 0"))
            )
        self.assertEqual(run.report["steps"]["enter_room"]["count"], 120)

    def test_stalled_viewer_ends_no_other_stream_and_polls_are_cached(self):
        with open_website(replace(SETUP, has_tls=False)) as site:
            name, front = open_sale(site), site.ports.front
            token = site.call("Browsers/CreateBrowserSession", performance=name, buyerId="one", origin=site.url)[
                "token"
            ]
            headers = {"Origin": site.url, "Authorization": f"Bearer {token}", "Content-Type": "application/grpc-web"}
            frame = bytes([0, 0, 0, 0, len(name) + 2, 10, len(name)]) + name.encode()
            stalled, reader = (self.send(front, "/earlybird.v1.Seating/WatchSeatMap", frame, **headers) for _ in "ab")
            stalled.sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1)
            stream = reader.getresponse()
            for turn in range(120):
                head = stream.read(5)
                self.assertEqual(head[:1], b"\0", "a message, and not the end")
                stream.read(int.from_bytes(head[1:], "big"))
                method = "Admin/UnblockSeats" if turn % 2 else "Admin/BlockSeats"
                site.call(method, performance=name, seats=list(range(1_000)), requestId=str(uuid.uuid4()))
                if turn == 110:
                    stalled.close()

            def poll():
                return self.send(front, f"/v1/{name}/seats", Origin=f"https://{uuid.uuid4()}.example").getresponse()

            wait_until("cache hit", lambda: poll().headers["X-Cache"] == "HIT")

    def test_shop_sheds_visitors_and_serves_a_checkout(self):
        with open_website(replace(SETUP, has_tls=False)) as site, ThreadPoolExecutor(300) as crowd:
            name, shop = open_sale(site), site.ports.shops[0]
            page = self.send(shop, f"/{name}").getresponse()
            buyer, cookie = (
                page.read().decode().split('buyer="')[1].split('"')[0],
                page.headers["Set-Cookie"].split(";")[0],
            )
            hold = site.call(
                "Seating/HoldSeats", performance=name, buyerId=buyer, seats=[0], requestId=str(uuid.uuid4())
            )
            freeze(site.nodes[0])
            visits = [crowd.submit(self.send(shop, f"/{name}").getresponse) for _ in range(300)]
            checkout = self.send(shop, f"/pay/{hold['name']}", Cookie=cookie)
            wait_until("shed visitor", lambda: any(visit.done() for visit in visits))
            site.nodes[0].send_signal(signal.SIGCONT)
            self.assertEqual(checkout.getresponse().status, 200)
            answers = {(visit.result().status, "Refresh" in visit.result().headers) for visit in visits}
            self.assertEqual(answers, {(200, False), (503, True)})
