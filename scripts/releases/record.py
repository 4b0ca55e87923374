"""Records the data, answers and interfaces of a release in node/tests/released/, with the release's own programs.

Build the programs from the release's commit first:

    git worktree add --detach target/releases/COMMIT COMMIT
    (cd target/releases/COMMIT && cargo build --locked --target-dir target --workspace --bins)

They are then in target/releases/COMMIT/target/debug. docs/internals/released-data.md has the other steps.
"""

import argparse
import gzip
import json
import re
import sqlite3
import subprocess
import tempfile
from contextlib import ExitStack, closing
from dataclasses import dataclass
from pathlib import Path

import ballots
import interfaces
import people
import scenario
from answers import read_answers
from client import wait_until
from inbox import run_inbox
from programs import Node, Provider, fake_clock, run_node, run_postgres, run_provider, run_stripe
from rooms import run_relay
from shop import REPOSITORY, Shop

RELEASED = REPOSITORY / "node/tests/released"


@dataclass
class Release:
    commit: str
    programs: Path
    # The format version to write.
    form: int

    def variables(self, relay: str) -> dict[str, str]:
        settings = {"SHARD__SNAPSHOT_EVERY_ENTRIES": "1", "SHARD__PASSIVATE_AFTER": "1s", "JOBS__POLL_EVERY": "100ms"}
        if self.form > 2:
            settings |= {
                "STORE__FORM_MAX": str(self.form),
                "WEBHOOKS__PRIVATE_ADDRESSES": "true",
                "CONSOLE__LISTEN": "127.0.0.1:0",
                "BROWSERS__LISTEN": "127.0.0.1:0",
                "BROWSERS__ORIGINS": '["https://shop.example"]',
            }
        if self.form >= 9:
            settings["WAITING_ROOMS__BEACON_URL"] = relay
        return {f"EARLYBIRD_{key}": value for key, value in settings.items()}

    def open_shop(self, node: Node, provider: Provider) -> Shop:
        """Imports the club, unless an earlier node has."""
        shop = Shop(node.client, provider, self.form)
        if not node.client.call("Catalog/ListVenues")["venues"]:
            shop.import_venue("club")
        return shop


def write_compressed(path: Path, content: bytes) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(gzip.compress(content, mtime=0))


def sell_days_ago(release: Release, folder: Path, store: str, provider: Provider) -> None:
    """Writes the records that take a day. It needs SQLite, because a node takes its time from the store."""
    variables = {"EARLYBIRD_STORE__FORM_MAX": str(release.form), "EARLYBIRD_CLUSTER__LEASE": "10m"}
    clock = fake_clock("-3d") | {"FAKETIME_DONT_FAKE_MONOTONIC": "1"}
    with run_node(release.programs, folder, store, provider, variables | clock) as node:
        scenario.sell_days_ago(release.open_shop(node, provider))
    # The daily digest is written 30 minutes after the start, so this clock runs fast.
    with run_node(release.programs, folder, store, provider, variables | fake_clock("-1d x60")) as node:
        shop = Shop(node.client, provider, release.form)
        wait_until(
            "the performances are loaded", lambda: shop.load("performances/old") and shop.load("performances/busy")
        )
        wait_until("the journals are sealed", lambda: "the journals are sealed" in node.log.read_text())


def sell(release: Release, folder: Path, store: str, output: Path | None) -> None:
    """Fills a store. With `output`, also writes the answers, the provider's ledger and the interfaces there."""
    has_past = output is not None and release.form >= 6 and store.startswith("sqlite:")
    with run_provider(release.programs, folder) as provider, run_relay() as relay, ExitStack() as services:
        if has_past:
            sell_days_ago(release, folder, store, provider)
        variables = release.variables(relay)
        if release.form >= 10:
            inbox = services.enter_context(run_inbox())
            variables |= inbox.variables() | services.enter_context(run_stripe(release.programs, folder))
            without_beacon = {name: value for name, value in variables.items() if "BEACON" not in name}
            with run_node(release.programs, folder, store, provider, without_beacon) as node:
                shop = release.open_shop(node, provider)
                people.add_contacts(shop, *ballots.APPLICANTS)
                ballots.draw_ballots(shop)
        with run_node(release.programs, folder, store, provider, variables) as node:
            shop = release.open_shop(node, provider)
            scenario.sell_everything(shop, node.ports)
            if output is None:
                return
            if release.form >= 10:
                write_compressed(output / "keys.json.gz", json.dumps(people.open_accounts(shop, inbox)).encode())
                people.leave_mail_waiting(shop, inbox)
            write_compressed(output / "answers.json.gz", json.dumps(read_answers(shop), indent=1).encode())
            if store.startswith("sqlite:"):
                stripe = variables.get("EARLYBIRD_PAYMENTS__STRIPE__BASE_URL", "").removeprefix("http://")
                simulators = {"toss-sim": provider.address, "stripe-sim": stripe}
                lines = interfaces.list_interfaces(release.commit, release.form, release.programs, node, simulators)
                (output.parent / "interfaces.txt").write_text("\n".join(lines) + "\n")
    write_compressed(output / "ledger.gz", (folder / "ledger").read_bytes())


def record_sqlite(release: Release, folder: Path, file: Path, output: Path | None) -> None:
    database = folder / "store.db"
    sell(release, folder, f"sqlite://{database}", output)
    with closing(sqlite3.connect(database)) as connection:
        connection.execute("PRAGMA wal_checkpoint(TRUNCATE)")
    write_compressed(file, database.read_bytes())


def record_postgres(release: Release, folder: Path, temp_postgres: Path, output: Path) -> None:
    with run_postgres(temp_postgres) as url:
        sell(release, folder, url, output)
        command = ["pg_dump", "--inserts", "--no-owner", "--no-privileges", url]
        dump = subprocess.run(command, check=True, capture_output=True, text=True).stdout
    # Commands of psql are no SQL, and PostgreSQL before 17 does not know this setting.
    dump = re.sub(r"^(\\(un)?restrict .*|SET transaction_timeout .*)\n", "", dump, flags=re.MULTILINE)
    write_compressed(output / "store.sql.gz", dump.encode())


def record_templates(commit: str) -> None:
    """Operators start their own templates and texts as copies of the built-in ones."""
    for folder in ("shop/templates", "shop/texts", "mail/texts"):
        archive = subprocess.check_output(["git", "-C", REPOSITORY, "archive", f"{commit}:node/{folder}"])
        write_compressed(RELEASED / commit / f"{folder.replace('/', '-')}.tar.gz", archive)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("commit", help="the release's commit, which names its folder")
    parser.add_argument("programs", type=Path, help="folder with the release's programs")
    parser.add_argument("part", choices=["sqlite", "postgres", "templates", "format"], help="what to record")
    parser.add_argument("--format", type=int, required=True, help="format version: the newest, except for `format`")
    parser.add_argument("--temp-postgres", type=Path, default=REPOSITORY / "target/debug/temp-postgres")
    arguments = parser.parse_args()
    release = Release(arguments.commit, arguments.programs.resolve(), arguments.format)
    output = RELEASED / release.commit / arguments.part
    with tempfile.TemporaryDirectory() as name:
        if arguments.part == "postgres":
            record_postgres(release, Path(name), arguments.temp_postgres, output)
        elif arguments.part == "sqlite":
            record_sqlite(release, Path(name), output / "store.db.gz", output)
        elif arguments.part == "templates":
            record_templates(release.commit)
        else:
            record_sqlite(release, Path(name), RELEASED / f"formats/{release.form}.db.gz", None)


if __name__ == "__main__":
    main()
