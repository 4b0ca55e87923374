"""A Kafka broker on loopback with TLS, SASL and scripted errors, which librdkafka's mock cluster does not offer.

Prints its address, then the values of each stored batch as one line of JSON. The topic has one partition.
"""

import argparse
import base64
import contextlib
import hashlib
import hmac
import io
import json
import socket
import socketserver
import ssl
import struct
import time

PRODUCE, METADATA, SASL_HANDSHAKE, API_VERSIONS, SASL_AUTHENTICATE = 0, 3, 17, 18, 36
VERSIONS = {PRODUCE: 7, METADATA: 4, SASL_HANDSHAKE: 1, API_VERSIONS: 3, SASL_AUTHENTICATE: 0}
MESSAGE_TOO_LARGE, INVALID_REQUIRED_ACKS, UNSUPPORTED_MECHANISM, AUTHENTICATION_FAILED = 10, 21, 33, 58
INVALID_TIMESTAMP = 32
START_MS = time.time_ns() // 1_000_000
SALT, ITERATIONS = b"salt of the test", 4096

parser = argparse.ArgumentParser()
parser.add_argument("--certificates", help="folder with tls.crt and tls.key")
parser.add_argument("--client-ca")
parser.add_argument("--mechanism")
parser.add_argument("--username")
parser.add_argument("--password")
parser.add_argument("--metadata-errors", type=int, nargs="*", default=[], help="codes of the first replies")
parser.add_argument("--produce-errors", type=int, nargs="*", default=[], help="the same; -2 closes the connection")
parser.add_argument("--batch-records-max", type=int, default=1000)
parser.add_argument("--throttle-ms", type=int, default=0)
settings = parser.parse_args()


def text(value: str) -> bytes:
    return struct.pack(">h", len(value.encode())) + value.encode()


class Request(io.BytesIO):
    def number(self, size: int) -> int:
        return int.from_bytes(self.read(size), "big", signed=True)

    def text(self) -> str:
        return self.read(max(self.number(2), 0)).decode()

    def varint(self) -> int:
        value, shift = 0, 0
        while True:
            byte = self.read(1)[0]
            value |= (byte & 0x7F) << shift
            shift += 7
            if byte < 0x80:
                return (value >> 1) ^ -(value & 1)

    def record_value(self) -> object:
        record = Request(self.read(self.varint()))
        # The attributes, the timestamp, the offset and the key come first.
        for _ in range(3):
            record.varint()
        record.read(record.varint())
        return json.loads(record.read(record.varint()))


class Session:
    def __init__(self, port: int) -> None:
        self.port = port
        self.is_authenticated = settings.mechanism is None
        self.scram_transcript = ""

    def serve(self, connection: socket.socket) -> None:
        stream = connection.makefile("rb")
        while 0 < (length := int.from_bytes(stream.read(4), "big")) < 1 << 20:
            request = Request(stream.read(length))
            kind, _version, correlation = request.number(2), request.number(2), request.read(4)
            request.text()
            reply = correlation + self.reply(kind, request)
            connection.sendall(struct.pack(">i", len(reply)) + reply)

    def reply(self, kind: int, request: Request) -> bytes:
        if kind == API_VERSIONS:
            ranges = b"".join(struct.pack(">hhhb", key, 0, newest, 0) for key, newest in VERSIONS.items())
            return struct.pack(">hb", 0, len(VERSIONS) + 1) + ranges + struct.pack(">ib", 0, 0)
        if kind == SASL_HANDSHAKE:
            error = 0 if request.text() == settings.mechanism else UNSUPPORTED_MECHANISM
            return struct.pack(">hi", error, 1) + text(settings.mechanism)
        if kind == SASL_AUTHENTICATE:
            challenge = self.authenticate(request.read(request.number(4)).decode())
            error = AUTHENTICATION_FAILED if challenge is None else 0
            return struct.pack(">hhi", error, -1, len(challenge or "")) + (challenge or "").encode()
        if not self.is_authenticated:
            raise ConnectionAbortedError
        return self.describe_topic(request) if kind == METADATA else store_batch(request)

    def authenticate(self, message: str) -> str | None:
        """One step of RFC 4616 or RFC 5802. None refuses the client."""
        if settings.mechanism == "PLAIN":
            self.is_authenticated = message.split("\0")[1:] == [settings.username, settings.password]
            return "" if self.is_authenticated else None
        if not self.scram_transcript:
            first = message.removeprefix("n,,")
            user, nonce = first.split(",")[:2]
            challenge = f"{nonce}server,s={base64.b64encode(SALT).decode()},i={ITERATIONS}"
            self.scram_transcript = f"{first},{challenge}"
            return challenge if user == f"n={settings.username}" else None
        digest = "sha" + settings.mechanism[-3:]
        final, proof = message.split(",p=")
        transcript = f"{self.scram_transcript},{final}".encode()
        salted = hashlib.pbkdf2_hmac(digest, settings.password.encode(), SALT, ITERATIONS)
        client_key = hmac.digest(salted, b"Client Key", digest)
        signature = hmac.digest(hashlib.new(digest, client_key).digest(), transcript, digest)
        expected = bytes(a ^ b for a, b in zip(client_key, signature, strict=True))
        self.is_authenticated = base64.b64decode(proof) == expected
        verifier = hmac.digest(hmac.digest(salted, b"Server Key", digest), transcript, digest)
        return f"v={base64.b64encode(verifier).decode()}" if self.is_authenticated else None

    def describe_topic(self, request: Request) -> bytes:
        request.number(4)
        error = settings.metadata_errors.pop(0) if settings.metadata_errors else 0
        # No throttle time, and broker 1 without a rack.
        brokers = struct.pack(">iii", 0, 1, 1) + text("127.0.0.1") + struct.pack(">ih", self.port, -1)
        topic = text("cluster") + struct.pack(">iih", 1, 1, error) + text(request.text())
        # Partition 0 has the leader 1 and no list of replicas.
        return brokers + topic + struct.pack(">bihiiii", 0, 1, 0, 0, 1, 0, 0)


def store_batch(request: Request) -> bytes:
    request.text()
    acks = request.number(2)
    request.read(8)
    topic = request.text()
    # One partition, its index, the length of the batch, and the batch's header up to its two timestamps.
    request.read(12 + 27)
    oldest_ms = min(request.number(8), request.number(8))
    request.read(14)
    values = [request.record_value() for _ in range(request.number(4))]
    error = settings.produce_errors.pop(0) if settings.produce_errors else 0
    if error == -2:
        raise ConnectionAbortedError
    if acks != -1:
        error = INVALID_REQUIRED_ACKS
    # The tests make their changes before the broker starts. A real broker would soon delete an old record.
    if oldest_ms < START_MS:
        error = INVALID_TIMESTAMP
    if len(values) > settings.batch_records_max:
        error = MESSAGE_TOO_LARGE
    if not error:
        print(json.dumps(values), flush=True)
    return struct.pack(">i", 1) + text(topic) + struct.pack(">iihqqqi", 1, 0, error, 0, -1, 0, settings.throttle_ms)


def secure(connection: socket.socket) -> socket.socket:
    if not settings.certificates:
        return connection
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(f"{settings.certificates}/tls.crt", f"{settings.certificates}/tls.key")
    if settings.client_ca:
        context.verify_mode = ssl.CERT_REQUIRED
        context.load_verify_locations(settings.client_ca)
    return context.wrap_socket(connection.dup(), server_side=True)


class Handler(socketserver.BaseRequestHandler):
    def handle(self) -> None:
        with contextlib.suppress(OSError), secure(self.request) as connection:
            Session(connection.getsockname()[1]).serve(connection)


with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler) as server:
    print(f"127.0.0.1:{server.server_address[1]}", flush=True)
    server.serve_forever()
