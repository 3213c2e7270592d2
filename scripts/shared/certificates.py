"""Short-lived certificates for servers and clients that use TLS."""

from pathlib import Path

from .processes import output

REQUEST = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2".split()


def _create(directory: Path | str, name: str, *options: str) -> tuple[str, str]:
    certificate, key = f"{directory}/{name}.crt", f"{directory}/{name}.key"
    output([*REQUEST, "-subj", f"/CN={name}", "-keyout", key, "-out", certificate, *options])
    return certificate, key


def make_ca(directory: Path | str, name: str) -> str:
    return _create(directory, name)[0]


def issue(directory: Path | str, ca: str, name: str, names: str) -> tuple[str, str]:
    """Returns the paths of a new certificate that `ca` signs, and of its key."""
    signer = ["-CA", f"{directory}/{ca}.crt", "-CAkey", f"{directory}/{ca}.key"]
    return _create(
        directory, name, *signer, "-addext", f"subjectAltName={names}", "-addext", "basicConstraints=critical,CA:FALSE"
    )
