"""Moves the proxy settings of `earlybirdctl init --live` to loopback and into a folder."""

import os
import re
import resource
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

DOMAIN = "bench.localhost"


@dataclass
class ProxyPorts:
    front: int
    redirect: int
    shops: list[int]
    nodes: list[int]
    has_tls: bool


def make_certificate(folder: Path) -> None:
    """An authority and a certificate with P-256 keys, as Caddy and certbot get them."""
    new_key = "openssl req -x509 -days 2 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256"
    for flags in [
        "-subj /CN=bench -keyout ca.key -out ca.pem",
        "-subj /CN=site -keyout privkey.pem -out fullchain.pem -CA ca.pem -CAkey ca.key"
        f" -addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:*.{DOMAIN}",
    ]:
        subprocess.run(f"{new_key} {flags}".split(), cwd=folder, check=True, capture_output=True)


def prepare_caddy(folder: Path, ports: ProxyPorts) -> list[str]:
    scheme, tls = ("https", "tls fullchain.pem privkey.pem") if ports.has_tls else ("http", "")
    text = (folder / "Caddyfile").read_text()
    text = re.sub(rf"(?m)^(\w+\.{DOMAIN}) {{", rf"{scheme}://\1:{ports.front} {{\n bind 127.0.0.1\n {tls}", text)
    text = text.replace(":8000", f":{ports.shops[0]}").replace(":8080", f":{ports.nodes[0]}")
    (folder / "Caddyfile").write_text(text.replace("\n{\n", "\n{\n admin off\n auto_https off\n", 1))
    return ["env", f"XDG_DATA_HOME={folder}", f"XDG_CONFIG_HOME={folder}", "caddy", "run", "--config", "Caddyfile"]


def prepare_nginx(folder: Path, ports: ProxyPorts) -> list[str]:
    files = min(resource.getrlimit(resource.RLIMIT_NOFILE)[1], 20_000)
    temporary = "".join(f"{kind}_temp_path {kind};" for kind in ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"])
    changes = {
        r"/run/|/var/(log|lib)/nginx/|/etc/letsencrypt/live/[^/]+/|/var/www/": f"{folder}/",
        r"(worker_rlimit_nofile|worker_connections) \d+": rf"\1 {files}",
        r"listen \[::\].*": "",
        "listen 80": f"listen 127.0.0.1:{ports.redirect}",
        "listen 443": f"listen 127.0.0.1:{ports.front}",
        "server 127.0.0.1:8000(.*)": "".join(rf"server 127.0.0.1:{port}\1" for port in ports.shops),
        "server 127.0.0.1:8080(.*)": "".join(rf"server 127.0.0.1:{port}\1" for port in ports.nodes),
        "http {": "http {" + temporary,
    }
    if not ports.has_tls:
        # wrk sends from one address. Its rate is still counted.
        changes |= {" ssl http2": "", r"rate=\d+": "rate=1000000"}
    text = (folder / "nginx.conf").read_text()
    for pattern, replacement in changes.items():
        text = re.sub(pattern, replacement, text)
    (folder / "nginx.conf").write_text(text)
    program = shutil.which("nginx", path=os.environ["PATH"] + ":/usr/sbin") or "nginx"
    return [program, "-p", str(folder), "-e", "stderr", "-c", "nginx.conf", "-g", "daemon off;"]
