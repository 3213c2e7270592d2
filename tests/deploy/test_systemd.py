"""Runs the units of agent, exporter and probe under a real systemd, in a container. The node wants TLS and a password."""

import subprocess
import tempfile
import unittest
from functools import partial
from pathlib import Path

from containers import PROGRAM, ROOT, eventually, main, run
from shared import images, manual

GROUP, CREDENTIAL = (block.code for block in manual.DROP_INS.blocks())
UNITS = ("redlock-agent", "redlock-exporter")
IMAGE = "localhost/systemd:test"
# Only the journal starts, and no unit that changes the kernel's settings. The container sees only its own control groups.
BOOT = """mount -o remount,bind,rw /sys/fs/cgroup/systemd || mount -o remount,bind,rw /sys/fs/cgroup
mount --make-rshared / # as systemd does outside of containers
rm -r /lib/systemd/system/*.target.wants /etc/systemd/system/*
exec env container=docker /lib/systemd/systemd --unit=systemd-journald.service"""
NODE = """umask 077
mkdir -p /etc/redlock '/etc/private keys' /node && cd '/etc/private keys'
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost -keyout key -out /etc/ssl/node.pem
chmod 644 /etc/ssl/node.pem
systemd-run --unit node --working-directory /node redis-server --port 0 --tls-port 7000 --requirepass first \
  --tls-cert-file /etc/ssl/node.pem --tls-ca-cert-file /etc/ssl/node.pem --tls-key-file "$PWD/key"
groupadd app"""
# As an administrator may have left them for services that ran as root.
SETTINGS = """umask 077 && chmod 700 /etc/redlock && cd /etc/redlock
echo first >password.1 && ln -sf password.1 password
printf '%s\n' 'nodes = rediss://localhost:7000' 'password-file = password' 'tls-ca = ../ssl/node.pem' \
  'tls-cert = /etc/ssl/node.pem' 'tls-key = /etc/private keys/key' >redlock.conf"""
ASK_NODE = "redis-cli -e -p 7000 --tls --cacert /etc/ssl/node.pem --cert /etc/ssl/node.pem --key /etc/private*/key"
ASK_AGENT = "redis-cli -e -s /run/redlock/agent.sock"
CONTROL = "Package: redlock\nVersion: 1\nArchitecture: all\nMaintainer: nobody\nDescription: the units and their scripts\n"
INSTALL = "dpkg --install /package.deb"
# As packages up to 0.8 generated it for an agent that had run as root.
KEEP_ROOT = "[Service]\nUser=\nEnvironmentFile=\nExecStartPre=\nExecStartPost=\nExecStopPost=\n"


def sh(script: str, given: str = "") -> str:
    return run("docker", "exec", "-i", "host", "bash", "-ec", script, given=given).strip()


def works(script: str) -> bool:
    return subprocess.run(["docker", "exec", "host", "bash", "-ec", script], capture_output=True, check=False).returncode == 0


def prepare() -> None:
    images.import_tree(images.base_tree(["systemd", "redis-tools", "libsqlite3-0"]), IMAGE)


def setUpModule() -> None:
    confined = ["--network=none", "--cgroupns=private", "--cap-add=SYS_ADMIN", "--security-opt=apparmor=unconfined"]
    run("docker", "create", "--name=host", "--tty", "--tmpfs=/run", *confined, IMAGE, "sh", "-c", BOOT)
    files = {
        "usr/bin/redlock": PROGRAM,
        "usr/lib/sysusers.d/redlock.conf": ROOT / "deploy/systemd/redlock.sysusers",
        **{f"DEBIAN/{name}": ROOT / "deploy/systemd" / name for name in ("postinst", "prerm", "postrm")},
        "usr/libexec/redlock/hand-over": ROOT / "deploy/systemd/hand-over",
        **{
            f"usr/lib/systemd/system/{unit}.service": ROOT / f"src/cli/units/{unit}.service"
            for unit in (*UNITS, "redlock-probe@", "redlock-run@")
        },
    }
    with tempfile.TemporaryDirectory() as tree:
        for target, source in files.items():
            run("install", "-D", "-m", "755" if source.stat().st_mode & 0o100 else "644", source, Path(tree, target))
        Path(tree, "DEBIAN/control").write_text(CONTROL)
        Path(tree).chmod(0o755)
        run("docker", "cp", tree, "host:/package")
    run("docker", "start", "host")
    eventually(lambda: works("systemctl is-active systemd-journald"), "systemd runs")
    sh("dpkg-deb -Znone --build /package")
    sh(f"ln -s redis-check-rdb /usr/bin/redis-server\n{INSTALL}\n{NODE}\n{SETTINGS}")
    eventually(lambda: works(f"{ASK_NODE} -a first PING"), "the node answers")
    sh("redlock init --force --yes")


def drop_in(unit: str, text: str) -> None:
    directory = f"/etc/systemd/system/{unit}.service.d"
    sh(f"mkdir -p {directory} && cat >{directory}/override.conf && systemctl daemon-reload", text)


def user_of(unit: str) -> str:
    return sh(f"stat -c %U /proc/$(systemctl show --value --property MainPID {unit})")


def locks(client: str = ASK_AGENT) -> bool:
    return works(f'[ "$({client} SET "lock-$SRANDOM" me NX PX 1000)" = OK ]')


def client(user: int, group: str) -> str:
    """A client without capabilities, as in a container."""
    return f"setpriv --reuid {user} --regid {group} --clear-groups --bounding-set -all {ASK_AGENT}"


def exports(port: int = 19637, sample: str = "_ready.* 1$") -> bool:
    return works(rf"exec 3<>/dev/tcp/127.0.0.1/{port}; printf 'GET /metrics HTTP/1.0\r\n\r\n' >&3; grep '{sample}' <&3")


class Units(unittest.TestCase):
    def tearDown(self) -> None:
        sh(f"systemctl stop {' '.join(UNITS)}; rm -rf /etc/systemd/system/redlock-*; systemctl daemon-reload\n{SETTINGS}")

    def start(self, *users: str) -> None:
        sh(f"systemctl restart {' '.join(UNITS)} || {{ journalctl -n 30; exit 1; }}")
        self.assertEqual(tuple(user_of(unit) for unit in UNITS), users or UNITS)
        eventually(exports, "the exporter finds the node ready")

    def test_they_are_not_root_and_use_files_that_only_root_can_read(self) -> None:
        self.start()
        eventually(locks, "the agent gives a lock")
        for unit, other in (UNITS, UNITS[::-1]):
            self.assertRegex(sh(f"cat /proc/$(systemctl show -P MainPID {unit})/status"), r"CapBnd:\s+0+\n")
            for test, expected in (
                (f"-r /run/{unit}.files/tls-key", True),
                (f"-r /run/{other}.files/tls-key", False),
                (f"-w /run/{unit}.files", False),
                (f"-w /run/{unit}.files/environment", False),
            ):
                self.assertEqual(works(f"runuser -u {unit} -- test {test}"), expected, test)
        sh(f"systemctl stop {' '.join(UNITS)}")
        self.assertEqual(sh("ls -d /run/redlock*"), "/run/redlock")

    def test_a_password_rotates_without_a_restart(self) -> None:
        self.start()
        self.addCleanup(sh, f"{ASK_NODE} -a second CONFIG SET requirepass first")
        sh(f"{ASK_NODE} -a first CONFIG SET requirepass second; {ASK_NODE} -a second CLIENT KILL USER default")
        self.assertFalse(locks())
        sh("cd /etc/redlock; (umask 077; echo second >password.2); ln -sf password.2 password")
        eventually(locks, "the agent has the new password")
        self.assertEqual(sh("systemctl show -P NRestarts redlock-agent"), "0")

    def test_the_agent_serves_metrics(self) -> None:
        self.start()
        eventually(locks, "the agent gives a lock")
        self.assertTrue(exports(19638, '^redlock_agent_commands_total{outcome="ok"} [1-9]'))

    def test_they_recover_when_the_password_file_appears_late(self) -> None:
        units = (*UNITS, "redlock-run@late", "redlock-probe@localhost:7000")
        sh("install -D /dev/stdin /etc/redlock/run/late", "#!/bin/sh\ntouch /run/late; exec sleep 1000\n")
        self.addCleanup(sh, f"systemctl stop {' '.join(units)}")
        sh(f"rm /etc/redlock/password; systemctl start --no-block {' '.join(units)}")
        for unit in units[:3]:  # by default, systemd gives up after five starts
            eventually(partial(works, f"(($(systemctl show -P NRestarts {unit}) > 6))"), f"{unit} keeps restarting")
        sh(SETTINGS)
        eventually(lambda: locks() and exports() and works("test -e /run/late"), "the services work")
        eventually(lambda: sh(f"systemctl show -P ActiveState {units[3]}") == "inactive", "the probe succeeds")

    def test_they_recover_when_the_password_file_of_the_environment_appears_late(self) -> None:
        for unit in UNITS:
            drop_in(unit, "[Service]\nEnvironment=REDLOCK_PASSWORD_FILE=/etc/redlock/late\n")
        sh(f"sed -i /^password-file/d /etc/redlock/redlock.conf; systemctl start {' '.join(UNITS)} || true")
        self.assertFalse(locks())
        sh("umask 077; echo first >/etc/redlock/late")
        eventually(lambda: locks() and exports(), "the services have the password")

    def test_removing_the_package_stops_them_but_upgrading_does_not(self) -> None:
        self.addCleanup(sh, INSTALL)
        for action, state in (("remove", "enabled"), ("purge", "disabled")):
            sh(f"systemctl enable {' '.join(UNITS)}")
            self.start()
            running = [f"kill -0 {sh(f'systemctl show -P MainPID {unit}')}" for unit in UNITS]
            sh(INSTALL)
            self.assertTrue(all(map(works, running)))
            sh(f"dpkg --{action} redlock")
            self.assertFalse(any(map(works, running)), action)
            sh(INSTALL)
            self.assertEqual(sh("systemctl is-enabled redlock-agent || true"), state)

    def test_a_password_command_of_the_unit_wins_over_the_file_of_the_settings(self) -> None:
        drop_in("redlock-agent", '[Service]\nEnvironment="REDLOCK_PASSWORD_COMMAND=echo first"\n')
        self.start()
        eventually(locks, "the agent gives a lock")

    def test_nothing_stays_root_if_the_service_can_read_its_files(self) -> None:
        sh(
            "cd /etc/redlock; cp /etc/private*/key .; sed -i 's|/etc/private keys/||' redlock.conf; chgrp -R app .; chmod -R g+rX ."
        )
        drop_in("redlock-agent", GROUP)
        self.start()
        eventually(locks, "the agent gives a lock")
        self.assertEqual(len(sh("cat $(find /sys/fs/cgroup -path '*/redlock-agent.service/cgroup.procs') | sort -u").split()), 1)

    def test_a_mounted_directory_has_the_socket_after_a_restart_a_stop_and_a_crash(self) -> None:
        drop_in("redlock-agent", "[Service]\nUser=\nRuntimeDirectoryPreserve=no\n")  # as it runs before an upgrade
        self.start("root", "redlock-exporter")
        sh("mkdir -p /mounted && mount --bind /run/redlock /mounted")
        self.addCleanup(sh, "umount /mounted")
        for text in ("", GROUP):
            drop_in("redlock-agent", text)
            for end in ("restart $unit", "stop $unit; systemctl start $unit", "kill --kill-whom main -s KILL $unit"):
                with self.subTest(end=end, drop_in=text):
                    sh(f"unit=redlock-agent; systemctl reset-failed $unit; systemctl {end}")
                    eventually(lambda: locks("redis-cli -s /mounted/agent.sock"), "the mounted socket gives a lock", 20)

    def test_the_socket_admits_root_and_one_group(self) -> None:
        for text, group, other in (("", "root", "app"), (GROUP, "app", "root")):
            with self.subTest(group):
                drop_in("redlock-agent", text)
                self.start()
                eventually(lambda: locks(client(1000, group)), "a member gets a lock")
                self.assertTrue(locks(client(0, "root")))
                self.assertFalse(locks(client(1000, other)))

    def test_the_agent_has_no_port_for_clients_by_default(self) -> None:
        self.start()
        eventually(locks, "the agent gives a lock")
        self.assertFalse(works("exec 3<>/dev/tcp/127.0.0.1/6380"))

    def test_a_credential_passes_the_clients_password(self) -> None:
        sh("umask 077; echo secret >/etc/redlock/clients.password")
        drop_in("redlock-agent", CREDENTIAL)
        self.start()
        eventually(lambda: locks("redis-cli -p 6380 -a secret"), "the agent gives a lock")
        self.assertFalse(locks("redis-cli -p 6380"))

    def test_a_group_and_a_writable_directory_admit_them_to_an_sqlite_file(self) -> None:
        sh(
            "install -d -m 2770 -g app /srv/locks; echo 'nodes = sqlite:/srv/locks/db' >/etc/redlock/redlock.conf; redlock init --force --yes"
        )
        for unit in UNITS:
            drop_in(unit, "[Service]\nSupplementaryGroups=app\nReadWritePaths=/srv/locks\n")
        self.start()
        eventually(locks, "the agent gives a lock")

    def test_the_probe_makes_a_node_settle_after_a_start_a_restart_and_a_crash(self) -> None:
        server = "[Service]\nExecStart=/usr/bin/redis-server --port 7001 --save '' --dir /tmp\nRestart=always\n"
        probe = "redlock-probe@localhost:7001"
        sh("cat >/run/systemd/system/redis-server.service", server)
        sh("cat >/etc/redlock/redlock.conf", "nodes = localhost:7001\nmax-ttl = 1s\n")
        drop_in("redlock-probe@", "[Service]\nEnvironment=PROBE_OPTIONS=--single\n")
        sh(f"systemctl enable {probe}")
        self.addCleanup(sh, f"systemctl disable --now {probe}; systemctl stop redis-server")
        for action in ("start", "restart", "kill -s KILL"):
            sh(f"systemctl {action} redis-server")
            eventually(lambda: works("redlock status"), f"the node votes after systemctl {action}", 20)
            eventually(lambda: sh(f"systemctl show -P ActiveState {probe}") == "inactive", "the probe exits with 0", 20)

    def test_a_generated_drop_in_survives_an_upgrade_but_not_a_purge(self) -> None:
        directory = "/etc/systemd/system/redlock-agent.service.d"
        sh(f"mkdir -p {directory} && cat >{directory}/00-keep-root.conf", KEEP_ROOT)
        sh(INSTALL)
        self.start("root", "redlock-exporter")
        eventually(locks, "the agent gives a lock")
        self.addCleanup(sh, INSTALL)
        sh("dpkg --purge redlock")
        self.assertFalse(works(f"test -e {directory}"))


if __name__ == "__main__":
    main(prepare)
