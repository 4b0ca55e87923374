import asyncio
import inspect
import threading
import uuid
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing

import pytest

import earlybird
from programs import CHECKOUT, Node, Provider, Relay
from sales import create_performance, import_venue

assert not earlybird.__file__.startswith(str(CHECKOUT / "sdk")), "the tests must import the installed wheel"


class Blocking:
    """Runs the calls of an async object in an event loop, so that one test serves both clients.

    Calls from several threads become concurrent tasks.
    """

    def __init__(self, target, loop):
        self.target, self.loop = target, loop

    def __getattr__(self, name):
        return Blocking(getattr(self.target, name), self.loop)

    def __call__(self, *arguments, **keywords):
        result = self.target(*arguments, **keywords)
        if inspect.iscoroutine(result):
            return self.run(result)
        return self.iterate(result) if inspect.isasyncgen(result) else Blocking(result, self.loop)

    def run(self, awaitable):
        async def wait():
            return await awaitable

        return asyncio.run_coroutine_threadsafe(wait(), self.loop).result()

    def iterate(self, generator):
        try:
            while (item := self.run(anext(generator, None))) is not None:
                yield item
        finally:
            self.run(generator.aclose())


@pytest.fixture(scope="session")
def loop():
    loop = asyncio.new_event_loop()
    threading.Thread(target=loop.run_forever, daemon=True).start()
    return loop


@pytest.fixture(params=["sync", "async"])
def connect(request, loop):
    """Makes clients of the kind under test."""
    with ExitStack() as clients:

        def connect(*arguments, **keywords):
            if request.param == "sync":
                return clients.enter_context(earlybird.Client(*arguments, **keywords))
            return clients.enter_context(closing(Blocking(earlybird.AsyncClient(*arguments, **keywords), loop)))

        yield connect


@pytest.fixture(scope="session")
def provider(tmp_path_factory):
    provider = Provider(tmp_path_factory.mktemp("provider"))
    provider.start()
    yield provider
    provider.kill()


@pytest.fixture(scope="session")
def node(tmp_path_factory, provider):
    node = Node(
        tmp_path_factory.mktemp("node"),
        payments__gateway="toss",
        payments__toss__base_url=provider.url,
        payments__toss__secret_key="test_sk_simulator",
        webhooks__private_addresses="true",
    )
    node.start()
    try:
        with earlybird.Client(node.url) as admin:
            import_venue(admin, "club")
            import_venue(admin, "arena")
        yield node
    finally:
        node.kill()


@pytest.fixture
def client(connect, node):
    return connect(node.url)


@pytest.fixture
def admin(node):
    """A second client, which sets up sales and checks their results."""
    with earlybird.Client(node.url) as admin:
        yield admin


@pytest.fixture
def unique():
    return f"t{uuid.uuid4().hex[:12]}"


@pytest.fixture
def performance(admin, unique):
    return create_performance(admin, unique, "club")


@pytest.fixture
def relay(node):
    with closing(Relay(node)) as relay:
        yield relay


@pytest.fixture
def pool():
    pool = ThreadPoolExecutor(32)
    yield pool
    pool.shutdown(wait=False, cancel_futures=True)
