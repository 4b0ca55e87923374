"""TLS and tokens."""

import asyncio
import time
from contextlib import closing

import grpc
import jwt
import pytest
import trustme

import earlybird
from programs import Node, wait_until
from sales import create_performance, import_venue

SECRET = "a secret of at least thirty-two bytes"


def make_token(seconds=600):
    claims = {"sub": "shop", "iss": "tests", "aud": "seats", "roles": ["admin"], "exp": int(time.time()) + seconds}
    return jwt.encode(claims, SECRET)


@pytest.fixture(scope="module")
def secure(tmp_path_factory):
    """The URL of a node that needs tokens and client certificates, and the TLS settings for it."""
    folder, authority = tmp_path_factory.mktemp("secure"), trustme.CA()
    server, client = authority.issue_cert("127.0.0.1"), authority.issue_cert("shop.test")
    authority.cert_pem.write_to_path(folder / "ca.crt")
    server.cert_chain_pems[0].write_to_path(folder / "tls.crt")
    server.private_key_pem.write_to_path(folder / "tls.key")
    (folder / "secret").write_text(SECRET)
    node = Node(
        folder,
        tls__cert_file="tls.crt",
        tls__key_file="tls.key",
        tls__ca_file="ca.crt",
        tls__client_auth="required",
        auth__enabled="true",
        auth__issuer="tests",
        auth__audience="seats",
        auth__hs256_secret_file="secret",
        auth__leeway="0s",
        auth__stream_grace="0s",
    )
    pems = authority.cert_pem, client.private_key_pem, client.cert_chain_pems[0]
    tls = grpc.ssl_channel_credentials(*(pem.bytes() for pem in pems))
    node.start()
    try:
        with earlybird.Client(f"https://{node.address}", tls=tls, token=make_token()) as admin:
            import_venue(admin, "club")
        yield f"https://{node.address}", tls
    finally:
        node.kill()


def test_missing_token_is_refused(connect, secure):
    url, tls = secure
    client = connect(url, tls=tls)
    for holds in client.seating, client.session():
        with pytest.raises(earlybird.Unauthenticated):
            holds.hold_seats(performance="performances/a", buyer_id="ann", seats=[1])


def test_token_from_a_file_may_end_with_a_newline(connect, secure):
    url, tls = secure
    for token in make_token() + "\n", lambda: make_token() + "\r\n":
        assert connect(url, tls=tls, token=token).catalog.list_venues().venues


def test_unknown_certificate_is_refused(connect, secure):
    url, tls = secure
    with pytest.raises(earlybird.EarlybirdError, match="(?i)handshake"):
        connect(url, token=make_token(), timeout=1).catalog.list_venues()
    with pytest.raises(ValueError, match="https://"):
        connect(url.replace("https", "http"), tls=tls)


def test_streams_outlive_their_token(connect, secure, unique, pool):
    url, tls = secure
    admin = connect(url, tls=tls, token=make_token())
    performance = create_performance(admin, unique, "club")
    tokens = []

    def refresh():
        tokens.append(make_token(3))
        return tokens[-1]

    client = connect(url, tls=tls, token=refresh)
    feed = client.changes.read_changes(performances=[performance], types=["HELD"], follow=True)
    with closing(client.session()) as session, closing(feed) as batches:
        changes = (change for batch in batches for change in batch.changes)
        first = session.hold_seats(performance=performance, buyer_id="ann", seats=[1])
        assert next(changes).hold == first.name
        asked = len(tokens)
        following = pool.submit(next, changes)
        wait_until(lambda: len(tokens) > asked)
        second = session.hold_seats(performance=performance, buyer_id="bob", seats=[2])
        assert following.result().hold == second.name


def test_token_function_may_be_async(secure, loop):
    url, tls = secure

    async def refresh():
        return make_token()

    async def read_venue():
        async with earlybird.AsyncClient(url, tls=tls, token=refresh) as client:
            return await client.catalog.get_venue(name="venues/club")

    assert asyncio.run_coroutine_threadsafe(read_venue(), loop).result().capacity == 60
