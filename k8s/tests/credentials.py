"""Certificates, keys and tokens for one test run, made with OpenSSL."""

import base64
import json
import ssl
import subprocess
import time

from programs import run


def encode_base64url(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


class Credentials:
    """An authority, and a certificate for servers and clients on loopback. The certificate's key also signs tokens."""

    def __init__(self, folder):
        self.authority, self.certificate, self.key = folder / "ca.crt", folder / "tls.crt", folder / "tls.key"
        create = ["openssl", "req", "-x509", "-newkey=rsa:2048", "-noenc", "-days=1"]
        authority = ["-subj=/CN=authority", "-addext=keyUsage=keyCertSign"]
        run(*create, *authority, "-keyout=ca.key", "-out", self.authority, cwd=folder)
        holder = [
            # Kubernetes makes this group its administrators.
            "-subj=/O=system:masters/CN=test",
            "-addext=basicConstraints=CA:FALSE",
            "-addext=subjectAltName=IP:127.0.0.1",
            "-addext=extendedKeyUsage=serverAuth,clientAuth",
        ]
        run(*create, *holder, "-CA=ca.crt", "-CAkey=ca.key", "-keyout", self.key, "-out", self.certificate, cwd=folder)
        self.tls = ssl.create_default_context(cafile=self.authority)

    def format_jwks(self):
        modulus = bytes.fromhex(run("openssl", "rsa", "-in", self.key, "-noout", "-modulus").removeprefix("Modulus="))
        key = {"kty": "RSA", "alg": "RS256", "kid": "test", "e": "AQAB", "n": encode_base64url(modulus)}
        return json.dumps({"keys": [key]})

    def sign_token(self, **claims):
        parts = [{"alg": "RS256", "kid": "test"}, {**claims, "exp": int(time.time()) + 3600}]
        signed = ".".join(encode_base64url(json.dumps(part).encode()) for part in parts)
        signature = subprocess.check_output(["openssl", "dgst", "-sha256", "-sign", self.key], input=signed.encode())
        return f"{signed}.{encode_base64url(signature)}"
