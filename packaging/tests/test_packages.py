"""Packs the programs in $PROGRAMS, and uses each package in an empty folder outside the checkout.

The packages are unpacked, not installed, so the maintainer scripts and systemd do not run.
"""

import configparser
import json
import os
import re
import shlex
import subprocess
import tempfile
import time
import unittest
import urllib.error
import urllib.request
import uuid
from pathlib import Path

PACK = Path(__file__).resolve().parents[1] / "pack.sh"
WORK = Path(unittest.enterModuleContext(tempfile.TemporaryDirectory(prefix="earlybird-packages-")))


def setUpModule():
    subprocess.run([PACK, os.environ["PROGRAMS"], WORK], env={**os.environ, "GZIP_LEVEL": "1"}, check=True)


class PackageChecks:
    """The checks that both packages must pass. `prefix` is the unpacked folder that has bin/ and share/."""

    def setUp(self):
        self.folder = Path(tempfile.mkdtemp(dir=WORK))
        self.environment = {"PATH": str(self.prefix / "bin")}

    def call(self, *command, exit_codes=(0,)):
        done = subprocess.run(
            command,
            cwd=self.folder,
            env=self.environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=180,
            check=False,
        )
        self.assertIn(done.returncode, exit_codes, f"{command}\n{done.stdout}\n{done.stderr}")
        return done.stdout

    def start_node(self):
        """Creates the first key, and runs the unit's command with the packaged configuration, on free ports."""
        config = self.folder / "earlybird.toml"
        config.write_text(self.config.read_text().replace("/var/lib/earlybird/", f"{self.folder}/"))
        self.key = self.call("earlybird", "keys", "create", "operator", "--role", "admin", "--config", config).strip()
        (self.folder / "operator.key").write_text(self.key)
        self.environment["EARLYBIRD_TOKEN_FILE"] = "operator.key"
        unit = configparser.ConfigParser()
        unit.read(self.unit)
        program, *arguments = shlex.split(unit["Service"]["ExecStart"])
        arguments[arguments.index("/etc/earlybird/earlybird.toml")] = config
        ready = self.folder / "ready.json"
        flags = ["--grpc-listen", "127.0.0.1:0", "--http-listen", "127.0.0.1:0", "--ready-file", ready]
        command = [self.prefix / Path(program).relative_to(self.installed_prefix), *arguments, *flags]
        log = self.folder / "node.log"
        with log.open("w") as output:
            node = subprocess.Popen(command, cwd=self.folder, env=self.environment, stdout=output, stderr=output)
        self.addCleanup(node.wait)
        self.addCleanup(node.kill)
        deadline = time.monotonic() + 60
        while not ready.exists():
            self.assertTrue(node.poll() is None and time.monotonic() < deadline, log.read_text())
            time.sleep(0.05)
        self.environment["EARLYBIRD_ENDPOINT"] = f"http://{json.loads(ready.read_text())['grpc']}"
        return node

    def start_simulator(self):
        """Runs the packaged payment simulator, and has the next node pay through it."""
        ready = self.folder / "simulator.json"
        command = [self.prefix / "bin/toss-sim", "--listen", "127.0.0.1:0", "--ready-file", ready]
        simulator = subprocess.Popen(command, cwd=self.folder, stdout=subprocess.DEVNULL)
        self.addCleanup(simulator.wait)
        self.addCleanup(simulator.kill)
        deadline = time.monotonic() + 60
        while not ready.exists():
            self.assertTrue(simulator.poll() is None and time.monotonic() < deadline)
            time.sleep(0.05)
        self.environment["EARLYBIRD_PAYMENTS__GATEWAY"] = "toss"
        self.environment["EARLYBIRD_PAYMENTS__TOSS__BASE_URL"] = json.loads(ready.read_text())["url"]
        self.environment["EARLYBIRD_PAYMENTS__TOSS__SECRET_KEY"] = "test_sk_simulator"

    def post(self, method, fields):
        request = urllib.request.Request(
            f"{self.environment['EARLYBIRD_ENDPOINT']}/earlybird.v1.{method}",
            json.dumps({**fields, "buyerId": "ann", "requestId": str(uuid.uuid4())}).encode(),
            {"content-type": "application/json", "authorization": f"Bearer {self.key}"},
        )
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=60) as response:
            return json.load(response)

    def test_sample_can_be_bought_at_once(self):
        self.start_simulator()
        node = self.start_node()
        printed = self.call("earlybirdctl", "init", "Ann's hall")
        commands = [shlex.split(line) for line in printed.splitlines() if line.startswith("  earlybirdctl ")]
        self.assertEqual(commands[0][1], "apply")
        for command in commands:
            self.call(*command, "--yes")

        hold = self.post("Seating/HoldSeats", {"performance": "performances/opening-night", "seats": [0, 119]})
        payment = {"hold": hold["name"], "amountMinor": hold["amountMinor"], "paymentKey": "k1"}
        order = self.post("Orders/PayHold", payment)
        self.assertEqual((order["state"], order["amountMinor"]), ("PAID", "70000"))

        self.key = ""
        with self.assertRaisesRegex(urllib.error.HTTPError, "401"):
            self.post("Orders/PayHold", payment)

        self.call("earlybirdctl", "apply", self.prefix / "share/earlybird/venues/carmen.toml", "--yes")
        node.terminate()
        self.assertEqual(node.wait(60), 0)
        self.assertTrue((self.folder / "earlybird.db").exists())

    def test_demo_sells_seats_and_reconciles_them(self):
        # The demo exits with 1 if these few buyers leave seats, or if a busy machine expires holds late.
        printed = self.call("earlybird", "demo", "--buyers=2000", "--tries=2", "--compress=60", exit_codes=(0, 1))
        for check in ["what the buyers were told", "the journal replays", "provider, orders and journal have the same"]:
            self.assertIn(f"✔ {check}", printed)
        self.assertIn("earlybird-demo/report.html", printed)
        self.assertEqual([path.name for path in self.folder.iterdir()], ["earlybird-demo"])

    def test_every_program_has_a_man_page_and_completions(self):
        programs = ["earlybird", "earlybird-shop", "earlybirdctl", self.rush, "stripe-sim", "toss-sim"]
        self.assertCountEqual(os.listdir(self.prefix / "bin"), programs)
        pages = {path.name.partition(".")[0] for path in (self.prefix / "share/man/man1").iterdir()}
        self.assertLessEqual({*programs, "earlybird-serve", "earlybirdctl-apply", f"{self.rush}-demo"}, pages)
        for program in programs:
            self.assertIn("Usage:", self.call(program, "--help"))
            self.assertTrue((self.prefix / f"share/zsh/{self.zsh_folder}/_{program}").is_file())
            self.assertTrue((self.prefix / f"share/fish/vendor_completions.d/{program}.fish").is_file())

    def test_bash_completes_flags(self):
        script = """
            source "$0"; COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1))
            [[ $(complete -p "$1") =~ -F\\ ([^ ]+) ]]; "${BASH_REMATCH[1]}" "$1" "${@: -1}" "${@: -2:1}"
            echo "${COMPREPLY[@]}"
        """
        for words, flag in [
            (["earlybird", "serve", "--sto"], "--store"),
            (["earlybirdctl", "apply", "--dry"], "--dry-run"),
            ([self.rush, "demo", "--buy"], "--buyers"),
            (["toss-sim", "--liste"], "--listen"),
        ]:
            completions = self.prefix / "share/bash-completion/completions" / words[0]
            self.assertEqual(self.call("/bin/bash", "-c", script, completions, *words).strip(), flag)

    def test_notices_have_the_licences_of_shipped_code_only(self):
        documents = self.prefix / "share/doc/earlybird"
        notices = (documents / "THIRD-PARTY-NOTICES.txt").read_text()
        for source, text in [
            ("a crate's licence file", "Tokio Contributors"),
            ("the C code of mimalloc", "Microsoft Corporation, Daan Leijen"),
            ("a crate without a licence file", "Copyright Supranational LLC"),
            ("a crate with a broken link as its licence file", "Copyright (c) Hao Hou"),
            ("an npm package's licence file", "Jake Archibald"),
            ("an npm package without a licence file", "The Connect Authors"),
        ]:
            self.assertTrue(text in notices, f"{source}: {text}")
        self.assertEqual(re.findall(r"(?m)^(?:--- )?(proptest|cc|windows-sys|playwright-core) \d", notices), [])
        self.assertIn("Rust Standard Library", (documents / "THIRD-PARTY-NOTICES-rust.html").read_text())

    def test_manual_links_to_the_installed_files(self):
        for page in (self.prefix / "share/doc/earlybird/docs").glob("[ao]*/*.md"):
            for link in re.findall(r"\]\((\.\./[^)#]*(?:\.proto|\.toml|openapi\.json|additions))\)", page.read_text()):
                self.assertTrue((page.parent / link).exists(), f"{page.name}: {link}")

    def test_changelog_links_to_the_installed_files(self):
        documents = self.prefix / "share/doc/earlybird"
        links = re.findall(r"\]\(([^)#:]+)[)#]", (documents / "CHANGELOG.md").read_text())
        self.assertIn("docs/operations/upgrade.md", links)
        self.assertEqual([link for link in links if not (documents / link).exists()], [])

    def test_protos_come_with_their_imports(self):
        protos = self.prefix / "share/earlybird/proto"
        lines = [line for path in protos.rglob("*.proto") for line in path.read_text().splitlines()]
        imports = {line.split('"')[1] for line in lines if line.startswith("import ")}
        for name in imports | {"earlybird/v1/seating.proto", "google/rpc/error_details.proto"}:
            self.assertTrue(name.startswith("google/protobuf/") or (protos / name).is_file(), name)


class Tarball(PackageChecks, unittest.TestCase):
    prefix = WORK / "tarball"
    installed_prefix = "/usr/local"
    unit = prefix / "lib/systemd/system/earlybird.service"
    config = prefix / "share/earlybird/etc/earlybird.toml"
    rush = "rush"
    zsh_folder = "site-functions"

    @classmethod
    def setUpClass(cls):
        (tarball,) = WORK.glob("*.tar.gz")
        cls.prefix.mkdir()
        subprocess.run(["tar", "-xzf", tarball, "--strip-components=1", "-C", cls.prefix], check=True)

    def test_licence_is_included(self):
        self.assertIn("Apache License", (self.prefix / "share/doc/earlybird/LICENSE").read_text())


class Debian(PackageChecks, unittest.TestCase):
    root = WORK / "debian"
    prefix = root / "usr"
    installed_prefix = "/usr"
    unit = root / "lib/systemd/system/earlybird.service"
    config = root / "etc/earlybird/earlybird.toml"
    rush = "earlybird-rush"
    zsh_folder = "vendor-completions"

    @classmethod
    def setUpClass(cls):
        (package,) = WORK.glob("*.deb")
        subprocess.run(["dpkg-deb", "--raw-extract", package, cls.root], check=True)

    def test_control_files_name_the_version_libraries_and_conffile(self):
        control = (self.root / "DEBIAN/control").read_text()
        self.assertIn(f"\nVersion: {self.call('earlybird', '--version').split()[1]}\n", control)
        self.assertRegex(control, r"\nDepends: .*libc6 \(>= ")
        conffiles = (self.root / "DEBIAN/conffiles").read_text().split()
        self.assertEqual(conffiles, ["/etc/earlybird/earlybird.toml", "/etc/earlybird/shop.toml"])
