"""doctor, the exporter and the probe report a node's certificate before and after it expires."""

import json
import subprocess
import time
from pathlib import Path

from health_support import NewNodesTest, becomes, get
from support import Node, free_port, main

from shared.certificates import REQUEST
from shared.metrics import read_metrics
from shared.processes import output

DAY = 86400


class Expiry(NewNodesTest):
    count = 1

    def sign(self, name: str, expiry: int, lifetime: int = 365 * DAY) -> None:
        Path(self.path("index")).write_text("")
        files = ["-config", "config", "-cert", "ca", "-keyfile", "key", "-in", "request", "-out", name]
        start, end = (time.strftime("%y%m%d%H%M%SZ", time.gmtime(date)) for date in (expiry - lifetime, expiry))
        dates = ["-startdate", start, "-enddate", end]
        subprocess.run(["openssl", "ca", "-batch", *files, *dates], cwd=self.directory, check=True, capture_output=True)

    def serve_tls(self, seconds: int, ca_days: int = 100) -> int:
        """Starts a node whose certificate expires in `seconds`, and returns that time."""
        ca, key, request, certificate, config, index = map(self.path, ("ca", "key", "request", "crt", "config", "index"))
        Path(config).write_text(
            f"[ca]\ndefault_ca=ca\ndatabase={index}\nnew_certs_dir={self.directory}\nrand_serial=yes\ndefault_md=sha256\n"
            "policy=policy\nx509_extensions=names\n[policy]\ncommonName=supplied\n[names]\nsubjectAltName=IP:127.0.0.1\n"
        )
        output([*REQUEST, "-days", str(ca_days), "-subj", "/CN=ca", "-keyout", key, "-out", ca])
        output(["openssl", "req", "-new", "-key", key, "-subj", "/CN=node", "-out", request])
        expiry = int(time.time()) + seconds
        self.sign("crt", expiry)
        port = free_port()
        files = ("--tls-cert-file", certificate, "--tls-key-file", key, "--tls-auth-clients", "no")
        self.nodes.append(Node(self.directory, "--tls-port", port, *files))
        self.label = f"127.0.0.1:{port}"
        self.tls: tuple[str, ...] = ("--nodes", f"rediss://{self.label}", "--tls-ca", ca)
        return expiry

    def warnings(self) -> list[str]:
        findings = json.loads(self.redlock(*self.tls, "--json", "doctor").stdout)["findings"]
        return [finding["what"] for finding in findings if finding["id"] == "certificate-expiring"]

    def test_a_distant_expiry_is_exported_without_a_warning(self) -> None:
        self.needs("exporter")
        expiry = self.serve_tls(20 * DAY)
        address = self.start(*self.tls, "exporter", "--listen", "127.0.0.1:0").stderr.readline().split("/")[2]
        metrics = read_metrics(get(address, "/metrics")[1])
        self.assertEqual(metrics.value("redlock_node_certificate_expiry_timestamp_seconds", node=self.label), expiry)
        self.assertEqual(self.warnings(), [])

    def test_doctor_warns_about_the_certificate(self) -> None:
        self.serve_tls(10 * DAY)
        self.assertIn("expires within 10 days", *self.warnings())

    def test_doctor_warns_about_the_ca(self) -> None:
        self.serve_tls(20 * DAY, ca_days=3)
        self.assertIn("expires within 3 days", *self.warnings())

    def test_the_certificate_of_the_client_is_watched_too(self) -> None:
        self.serve_tls(20 * DAY)
        for setting in (("tls-ca-cert-file", self.path("ca")), ("tls-auth-clients", "yes")):
            self.assertEqual(self.nodes[-1].command("CONFIG", "SET", *setting), "+OK")
        self.tls += ("--tls-cert", self.path("client"), "--tls-key", self.path("key"))
        self.sign("client", int(time.time()) + 3600)
        self.assertIn("client's TLS certificate expires within a day", *self.warnings())
        self.sign("client", int(time.time()) - 60)
        error = self.redlock(*self.tls, "acquire", "--ttl=1s", "--try", "job").stderr
        self.assert_mentions(error, "expired", "renew", "--tls-cert")
        self.assertNotIn("signed by", error)

    def test_the_warning_begins_at_14_days_or_a_fifth_of_the_lifetime(self) -> None:
        self.serve_tls(20 * DAY)
        self.tls += ("--tls-cert", self.path("client"), "--tls-key", self.path("key"))
        cases = (
            (1, 0.99, False),
            (1, 0.21, False),
            (1, 0.19, True),
            (30, 7, False),
            (30, 5, True),
            (90, 15, False),
            (90, 13, True),
        )
        for lifetime, left, warns in cases:
            with self.subTest(lifetime=lifetime, left=left):
                for name in ("crt", "client"):
                    self.sign(name, int(time.time() + left * DAY), lifetime * DAY)
                self.nodes[-1].kill()
                self.nodes[-1].start()
                self.assertEqual(len(self.warnings()), 2 * warns)

    def test_a_continuous_probe_does_not_rely_on_its_old_connection(self) -> None:
        self.serve_tls(4)
        becomes(self.serving("probe", self.label, "--single", *self.tls)[1], 503, "expired")


if __name__ == "__main__":
    main()
