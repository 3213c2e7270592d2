"""Short-lived certificates for servers and clients that use TLS."""

from pathlib import Path

from .processes import output

REQUEST = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2".split()


def _create(folder: Path | str, name: str, *options: str) -> tuple[str, str]:
    certificate, key = f"{folder}/{name}.crt", f"{folder}/{name}.key"
    output([*REQUEST, "-subj", f"/CN={name}", "-keyout", key, "-out", certificate, *options])
    return certificate, key


def make_authority(folder: Path | str, name: str) -> str:
    return _create(folder, name)[0]


def issue(folder: Path | str, authority: str, name: str, names: str) -> tuple[str, str]:
    """Returns the paths of a new certificate that `authority` signs, and of its key."""
    signer = ["-CA", f"{folder}/{authority}.crt", "-CAkey", f"{folder}/{authority}.key"]
    return _create(folder, name, *signer, "-addext", f"subjectAltName={names}", "-addext", "basicConstraints=critical,CA:FALSE")
