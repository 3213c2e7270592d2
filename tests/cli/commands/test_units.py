"""The units for systemd are valid, and a stop sends a command one signal. systemd does not run here; the test sends the signals that
systemd.kill(5) describes for the unit's KillMode."""

import os
import pathlib
import shutil
import signal
import socket
import subprocess
import unittest

from support import LIMIT, PATIENT, PROGRAM, ProgramTest, eventually, main

UNITS = pathlib.Path(__file__).resolve().parents[3] / "src/cli/units"


def settings(name: str) -> dict[str, str]:
    """Returns the settings of a unit by name. If a name occurs twice, the last line counts."""
    lines = (UNITS / name).read_text(encoding="utf-8").splitlines()
    return dict(line.split("=", 1) for line in lines if "=" in line and not line.startswith("#"))


class Units(ProgramTest):
    @unittest.skipUnless(shutil.which("systemd-analyze"), "systemd-analyze is not installed")
    def test_systemd_takes_them(self) -> None:
        for name in ("redlock-run@.service", "redlock-job@.service", "redlock-job@.timer", "redlock-exporter.service",
                     "redlock-agent.service", "redlock-probe@.service"):
            text = (UNITS / name).read_text(encoding="utf-8").replace("/usr/bin/redlock", PROGRAM)
            text = text.replace("/usr/libexec/redlock", str(UNITS.parents[2] / "deploy/systemd"))
            pathlib.Path(self.path(name)).write_text(text, encoding="utf-8")
        for name in ("redlock-run@shop.service", "redlock-job@report.service", "redlock-job@report.timer",
                     "redlock-exporter.service", "redlock-agent.service", "redlock-probe@redis-1:6379.service"):
            with self.subTest(name=name):
                found = subprocess.run(["systemd-analyze", "verify", "--man=no", self.path(name)], stdin=subprocess.DEVNULL,
                                       stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=LIMIT, check=False)
                self.assertEqual([line for line in found.stdout.splitlines() if "redlock" in line], [])

    def test_a_stop_sends_the_command_one_signal(self) -> None:
        for name in ("redlock-run@.service", "redlock-job@.service"):
            with self.subTest(name=name):
                unit = settings(name)
                heard = self.path(name + ".heard")
                script = self.path(name + ".sh")
                pathlib.Path(script).write_text(f"#!/bin/sh\ntrap 'echo TERM >>{heard}' TERM\necho on >>{heard}\n"
                                                "while [ ! -e $0.end ]; do sleep 0.05; done\n", encoding="utf-8")
                os.chmod(script, 0o755)
                arguments = unit["ExecStart"].replace("%i", "unit").split()
                self.assertEqual(arguments[0], "/usr/bin/redlock")
                arguments = [script if word.startswith("/etc/redlock/") else word for word in arguments[1:]]
                process = self.start(*PATIENT, *arguments)
                eventually(lambda file=heard: os.path.exists(file), "the command runs")
                self.stop(process, unit["KillMode"], script)
                eventually(lambda file=heard: "TERM" in pathlib.Path(file).read_text(encoding="utf-8"), "it was told to end")
                pathlib.Path(script + ".end").touch()
                process.wait(LIMIT)
                self.assertEqual(pathlib.Path(heard).read_text(encoding="utf-8"), "on\nTERM\n")

    def test_the_agent_starts_although_its_metrics_port_is_busy(self) -> None:
        busy, socket_path = f"127.0.0.1:{self.cluster.nodes[0].port}", self.path("agent.sock")
        own = {"127.0.0.1:19638": busy, "unix:/run/redlock/agent.sock": f"unix:{socket_path}"}
        arguments = settings("redlock-agent.service")["ExecStart"].split()[1:]
        self.assertLessEqual(set(own), set(arguments))
        agent = self.start(*PATIENT, *(own.get(word, word) for word in arguments))
        warning = agent.stderr.readline()
        if "not included" in warning:
            self.skipTest(warning)
        self.assertIn(busy, warning)
        self.assertIn(socket_path, agent.stderr.readline())
        with socket.socket(socket.AF_UNIX) as client:
            client.settimeout(LIMIT)
            client.connect(socket_path)
            client.sendall(f"SET {self.name} me NX PX 1000\r\n".encode())
            self.assertEqual(client.recv(100), b"+OK\r\n")

    @staticmethod
    def stop(process: "subprocess.Popen[str]", kill_mode: str, script: str) -> None:
        process.send_signal(signal.SIGTERM)
        if kill_mode == "mixed":
            return
        children = subprocess.run(["pgrep", "-f", script], stdout=subprocess.PIPE, text=True, check=False).stdout.split()
        for pid in children:
            if int(pid) != process.pid:
                os.kill(int(pid), signal.SIGTERM)


if __name__ == "__main__":
    main()
