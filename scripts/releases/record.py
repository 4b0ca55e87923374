"""Records the data, answers, names and templates of a release in node/tests/released/, with its own programs.

Run it in a checkout of the release's commit, after `make test`. docs/internals/released-data.md has all steps.
"""

import argparse
import gzip
import json
import re
import sqlite3
import subprocess
import tempfile
from contextlib import closing
from pathlib import Path

import ballots
import names
import order_contacts
import people
import scenario
from answers import read_answers
from client import wait_until
from inbox import run_inbox
from programs import Node, Provider, fake_clock, run_node, run_postgres, run_provider, run_stripe
from rooms import run_relay
from shop import REPOSITORY, Shop

RELEASED = REPOSITORY / "node/tests/released"
VARIABLES = {
    "EARLYBIRD_SHARD__SNAPSHOT_EVERY_ENTRIES": "1",
    "EARLYBIRD_SHARD__PASSIVATE_AFTER": "1s",
    "EARLYBIRD_JOBS__POLL_EVERY": "100ms",
    "EARLYBIRD_WEBHOOKS__PRIVATE_ADDRESSES": "true",
    "EARLYBIRD_CONSOLE__LISTEN": "127.0.0.1:0",
    "EARLYBIRD_BROWSERS__LISTEN": "127.0.0.1:0",
    "EARLYBIRD_BROWSERS__ORIGINS": '["https://shop.example"]',
}


def open_shop(node: Node, provider: Provider) -> Shop:
    """Imports the club, unless an earlier node has."""
    shop = Shop(node.client, provider)
    if not node.client.call("Catalog/ListVenues")["venues"]:
        shop.import_venue("club")
    return shop


def write_compressed(path: Path, content: bytes) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(gzip.compress(content, mtime=0))


def sell_days_ago(programs: Path, folder: Path, store: str, provider: Provider) -> None:
    """Writes the records that take a day. It needs SQLite, because a node takes its time from the store."""
    variables = {"EARLYBIRD_CLUSTER__LEASE": "10m"}
    clock = fake_clock("-3d") | {"FAKETIME_DONT_FAKE_MONOTONIC": "1"}
    with run_node(programs, folder, store, provider, variables | clock) as node:
        scenario.sell_days_ago(open_shop(node, provider))
    # The daily digest is written 30 minutes after the start, so this clock runs fast.
    with run_node(programs, folder, store, provider, variables | fake_clock("-1d x60")) as node:
        shop = Shop(node.client, provider)
        wait_until(
            "the performances are loaded", lambda: shop.load("performances/old") and shop.load("performances/busy")
        )
        wait_until("the journals are sealed", lambda: "the journals are sealed" in node.log.read_text())


def sell(programs: Path, folder: Path, store: str, output: Path) -> None:
    """Fills a store, and writes its answers, its API keys and the provider's ledger to `output`."""
    with (
        run_provider(programs, folder) as provider,
        run_stripe(programs, folder) as stripe,
        run_relay() as relay,
        run_inbox() as inbox,
    ):
        if store.startswith("sqlite:"):
            sell_days_ago(programs, folder, store, provider)
        variables = VARIABLES | inbox.variables() | stripe
        with run_node(programs, folder, store, provider, variables) as node:
            shop = open_shop(node, provider)
            people.add_contacts(shop, *ballots.APPLICANTS)
            ballots.draw_ballots(shop)
        variables["EARLYBIRD_WAITING_ROOMS__BEACON_URL"] = relay
        with run_node(programs, folder, store, provider, variables) as node:
            shop = open_shop(node, provider)
            scenario.sell_everything(shop, node.ports)
            visits = order_contacts.sell_with_contacts(shop, inbox)
            write_compressed(output / "keys.json.gz", json.dumps(people.open_accounts(shop, inbox)).encode())
            people.leave_mail_waiting(shop, inbox)
            write_compressed(output / "answers.json.gz", json.dumps(read_answers(shop, visits), indent=1).encode())
    write_compressed(output / "ledger.gz", (folder / "ledger").read_bytes())


def record_sqlite(programs: Path, folder: Path, output: Path) -> None:
    database = folder / "store.db"
    sell(programs, folder, f"sqlite://{database}", output)
    with closing(sqlite3.connect(database)) as connection:
        connection.execute("PRAGMA wal_checkpoint(TRUNCATE)")
    write_compressed(output / "store.db.gz", database.read_bytes())


def record_postgres(programs: Path, folder: Path, temp_postgres: Path, output: Path) -> None:
    with run_postgres(temp_postgres) as url:
        sell(programs, folder, url, output)
        command = ["pg_dump", "--inserts", "--no-owner", "--no-privileges", url]
        dump = subprocess.run(command, check=True, capture_output=True, text=True).stdout
    # Commands of psql are no SQL, and PostgreSQL before 17 does not know this setting.
    dump = re.sub(r"^(\\(un)?restrict .*|SET transaction_timeout .*)\n", "", dump, flags=re.MULTILINE)
    write_compressed(output / "store.sql.gz", dump.encode())


def record_names(commit: str, programs: Path, folder: Path) -> None:
    with run_provider(programs, folder) as provider, run_stripe(programs, folder) as stripe:
        with run_node(programs, folder, f"sqlite://{folder}/store.db", provider, VARIABLES | stripe) as node:
            lines = names.list_documented_names(commit, programs, node, open_shop(node, provider))
    (RELEASED / "names.txt").write_text("".join(f"{line}\n" for line in lines))


def record_templates(commit: str) -> None:
    """Operators start their own templates and texts as copies of the built-in ones."""
    for folder in ("shop/templates", "shop/texts", "mail/texts"):
        tree = f"{commit}:{names.find_path(commit, folder)}"
        archive = subprocess.check_output(["git", "-C", REPOSITORY, "archive", tree])
        write_compressed(RELEASED / "templates" / f"{folder.replace('/', '-')}.tar.gz", archive)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("commit", help="the release's commit, which names its folder")
    parser.add_argument("part", choices=["sqlite", "postgres", "names", "templates"], help="what to record")
    built = REPOSITORY / "target/programs"
    parser.add_argument("--programs", type=Path, default=built, help="folder with the release's programs")
    parser.add_argument("--temp-postgres", type=Path, default=built / "temp-postgres")
    arguments = parser.parse_args()
    programs, output = arguments.programs.resolve(), RELEASED / arguments.commit / arguments.part
    with tempfile.TemporaryDirectory() as name:
        if arguments.part == "sqlite":
            record_sqlite(programs, Path(name), output)
        elif arguments.part == "postgres":
            record_postgres(programs, Path(name), arguments.temp_postgres, output)
        elif arguments.part == "names":
            record_names(arguments.commit, programs, Path(name))
        else:
            record_templates(arguments.commit)


if __name__ == "__main__":
    main()
