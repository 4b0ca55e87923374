"""Builds the image from the programs in $PROGRAMS on a base from debootstrap, and runs its archive with buildah."""

import json
import os
import tempfile
import unittest
from pathlib import Path

from programs import (
    PROGRAMS,
    PROVIDER_KEY,
    ROOT,
    Buyer,
    CommandFailed,
    fetch,
    find_free_ports,
    run,
    run_provider,
    run_server,
)

BUILD = ROOT / "packaging/image.sh"


def use_private_storage(folder):
    """Keeps the test's images apart from the user's. The vfs driver works on every file system."""
    settings = folder / "storage.conf"
    settings.write_text(f'[storage]\ndriver = "vfs"\ngraphroot = "{folder}/images"\nrunroot = "{folder}/run"\n')
    os.environ.update(CONTAINERS_STORAGE_CONF=str(settings), BUILDAH_ISOLATION="chroot")


def import_base():
    container = run("buildah", "from", "scratch")
    run("buildah", "add", container, run(ROOT / "scripts/ensure-debian-root.sh"), "/")
    run("buildah", "commit", "--rm", container, "localhost/debian-root")
    return "localhost/debian-root"


class Image(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        if os.geteuid() != 0:
            raise PermissionError("The test of the image needs root, for debootstrap and to become the image's user.")
        cls.folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="earlybird-image-")))
        run(ROOT / "scripts/ensure-dpkg.sh")
        run(ROOT / "scripts/ensure-buildah.sh")
        use_private_storage(cls.folder)
        run(ROOT / "packaging/pack.sh", PROGRAMS, cls.folder, env=os.environ | {"GZIP_LEVEL": "1"})
        (tarball,) = cls.folder.glob("*.tar.gz")
        archive = run(BUILD, tarball, env=os.environ | {"BASE": import_base()})
        run("buildah", "rmi", "--all")
        cls.container = run("buildah", "from", "--quiet", f"docker-archive:{archive}")
        cls.root = Path(run("buildah", "mount", cls.container))
        cls.details = json.loads(run("buildah", "inspect", cls.container))

    def run_inside(self, *command):
        # On a busy machine, buildah can lose the output of a short command.
        run("buildah", "run", self.container, "--", "sh", "-c", '"$@" >/tmp/output', "sh", *command)
        return (self.root / "tmp/output").read_text().strip()

    def test_default_command_sells_a_seat_as_the_images_user(self):
        grpc, http = (f"127.0.0.1:{port}" for port in find_free_ports(2))
        settings = [
            f"--env=EARLYBIRD_GRPC__LISTEN={grpc}",
            f"--env=EARLYBIRD_HTTP__LISTEN={http}",
            "--env=EARLYBIRD_PAYMENTS__GATEWAY=toss",
            f"--env=EARLYBIRD_PAYMENTS__TOSS__BASE_URL={self.enterContext(run_provider(self.folder))}",
            f"--env=EARLYBIRD_PAYMENTS__TOSS__SECRET_KEY={PROVIDER_KEY}",
        ]
        config = self.details["OCIv1"]["config"]
        # buildah turns a stop signal into SIGKILL, so the test signals the node itself.
        command = ["sh", "-c", 'echo $$ >/tmp/pid && exec "$@"', "sh", *config["Entrypoint"], *config["Cmd"]]
        with run_server(self.folder, "buildah", "run", *settings, self.container, "--", *command) as node:
            node.wait_for(lambda: fetch(f"http://{http}/readyz"))
            self.run_inside("earlybirdctl", "init", "/tmp/sale")
            self.run_inside("earlybirdctl", f"--endpoint=http://{grpc}", "apply", "/tmp/sale/sale.toml", "--yes")
            self.assertEqual(Buyer(f"http://{grpc}").buy_seat()["state"], "PAID")
            self.run_inside("bash", "-c", 'kill -s "$0" "$(cat /tmp/pid)"', config["StopSignal"])
            self.assertEqual(node.process.wait(60), 0, node.log.read_text())
        self.assertEqual(self.run_inside("stat", "--format=%u:%g", "/var/lib/earlybird/earlybird.db"), "65532:65532")

    def test_archive_is_tagged_with_the_version(self):
        version = self.run_inside("earlybird", "--version").split()[1]
        self.assertEqual(self.details["FromImage"].rpartition("/")[2], f"earlybird:{version}")

    def test_image_has_licences_and_root_certificates(self):
        for path, text in [
            ("/usr/local/share/doc/earlybird/LICENSE", "Apache License"),
            ("/usr/local/share/doc/earlybird/THIRD-PARTY-NOTICES.txt", "Tokio Contributors"),
            ("/usr/local/share/doc/earlybird/THIRD-PARTY-NOTICES-rust.html", "Rust Standard Library"),
            ("/etc/ssl/certs/ca-certificates.crt", "BEGIN CERTIFICATE"),
        ]:
            self.assertIn(text, self.run_inside("grep", "--max-count=1", text, path))

    def test_missing_or_wrong_tarball_is_refused(self):
        with self.assertRaisesRegex(CommandFailed, "there is no tarball"):
            run(BUILD, self.folder / "missing.tar.gz")
        with self.assertRaisesRegex(CommandFailed, "it has no bin/earlybird"):
            run(BUILD, *self.folder.glob("*.deb"))


if __name__ == "__main__":
    unittest.main()
