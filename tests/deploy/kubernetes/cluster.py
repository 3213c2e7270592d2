"""A real Kubernetes with one host, for one run of the tests.

It has its own namespaces and no route out. Its root is an unprivileged user of the machine, since a kubelet that is really root
changes the kernel's settings. Its first process is a shell that reads commands from this one. So if this process dies, that shell
ends, and the kernel ends the whole cluster.
"""

from __future__ import annotations

import contextlib
import ctypes
import json
import os
import secrets
import shlex
import shutil
import subprocess
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from commands import CannotRun, apply, run, succeeds, wait_until

HOST = "10.77.0.1"
PODS = "10.77.0.0/24"
SERVICES = "10.78.0.0/24"
API = f"https://{HOST}:16443"
ROOT_ID = 1_700_000  # the cluster's root, as the machine sees it
PLUGINS = Path("/usr/lib/cni")
SANDBOX = "localhost/sandbox:test"
VOLUMES = 60
CLONE_NEWNET = 0x40000000
REMOVE_GROUPS = 'for group; do [ ! -d "$group" ] || find "$group" -depth -type d -delete || exit; done'

PREPARE = f"""set -e
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t tmpfs tmpfs /sys/fs/cgroup
for controllers in $(cut -d : -f 2 /proc/self/cgroup); do
  mkdir "/sys/fs/cgroup/${{controllers#name=}}"
  mount -t cgroup -o "${{controllers/name=/none,name=}}" cgroup "/sys/fs/cgroup/${{controllers#name=}}"
done
for cpu in /sys/fs/cgroup/*/cpu.shares; do
  mkdir "${{cpu%/*}}/k8s.io" && echo 4096 >"${{cpu%/*}}/k8s.io/cpu.shares"
done
for folder in run var/lib var/log; do mkdir -p "root/$folder" && mount --bind "root/$folder" "/$folder"; done
mount --make-rshared /
if [ -w /proc/sys/vm/overcommit_memory ] || [ -w /proc/sys/kernel/panic ]; then
  echo "the kubelet could change the kernel's settings" && exit 1
fi
hostname host
ip link set lo up
ip link add pods up type bridge
ip address add {HOST}/24 dev pods
ip route add {SERVICES} dev pods
mkdir -p volumes/{{1..{VOLUMES}}}
touch prepared
"""

# The names of pods live for 30 s, as kubeadm sets it up.
COREFILE = f""". {{
  bind {HOST}
  kubernetes cluster.local {{
    kubeconfig kubeconfig test
    ttl 30
  }}
}}
"""


def check_machine() -> None:
    if os.geteuid() != 0:
        raise CannotRun("it takes root")
    if not Path("/sys/fs/cgroup/memory").is_dir():
        raise CannotRun("it takes a machine with cgroup v1")
    if not (PLUGINS / "bridge").exists() or not all(map(shutil.which, ("containerd", "runc", "iptables"))):
        raise CannotRun("it takes the packages of 'scripts/setup deploy'")
    if not succeeds("unshare", "--user", "--net", "true"):
        raise CannotRun("this machine allows no user namespaces")


def settings(place: Path) -> dict[str, Any]:
    """The files that the servers read, by name. Those that are no text are written as JSON."""
    token = secrets.token_hex()
    addresses = {"type": "host-local", "ranges": [[{"subnet": PODS}]], "routes": [{"dst": SERVICES}]}
    return {
        "tokens": f"{token},admin,admin,system:masters\n",
        "resolv.conf": "",
        "Corefile": COREFILE,
        "kubeconfig": {
            "clusters": [{"name": "test", "cluster": {"server": API, "certificate-authority": f"{place}/crt"}}],
            "users": [{"name": "test", "user": {"token": token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
            "current-context": "test",
        },
        "pods.conflist": {
            "cniVersion": "1.0.0",
            "name": "pods",
            "plugins": [{"type": "bridge", "bridge": "pods", "isGateway": True, "ipam": addresses}],
        },
        "containerd.toml": f"""version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "{SANDBOX}"
disable_apparmor = true
restrict_oom_score_adj = true
cni = {{ bin_dir = "{PLUGINS}", conf_dir = "{place}/network" }}
""",
        "kubelet.json": {
            "apiVersion": "kubelet.config.k8s.io/v1beta1",
            "kind": "KubeletConfiguration",
            "address": HOST,
            "authentication": {"x509": {"clientCAFile": f"{place}/crt"}},
            "authorization": {"mode": "AlwaysAllow"},
            "clusterDNS": [HOST],
            "clusterDomain": "cluster.local",
            "resolvConf": f"{place}/resolv.conf",
            "volumePluginDir": f"{place}/plugins",
            # It manages nothing of the machine.
            "featureGates": {"KubeletInUserNamespace": True},
            "cgroupsPerQOS": False,
            "enforceNodeAllocatable": [],
            "evictionHard": {"memory.available": "0%"},
            "failSwapOn": False,
            "imageGCHighThresholdPercent": 100,
            "oomScoreAdj": 0,
        },
    }


@contextlib.contextmanager
def control_groups() -> Iterator[list[Path]]:
    """Makes a group below each of this process, so that its limits hold for the cluster, too."""
    groups = []
    try:
        for line in Path("/proc/self/cgroup").read_text().splitlines():
            _, controllers, path = line.split(":", 2)
            parent = Path("/sys/fs/cgroup", controllers.removeprefix("name=") or "unified", path.lstrip("/"))
            if not parent.is_dir():
                continue
            groups.append(Path(tempfile.mkdtemp(prefix="redlock-kubernetes-", dir=parent)))
            for name in ("cpuset.cpus", "cpuset.mems") if controllers == "cpuset" else ():
                (groups[-1] / name).write_text((parent / name).read_text())
            if "cpu" in controllers.split(","):  # by default, its hundred processes would have the weight of one
                (groups[-1] / "cpu.shares").write_text("4096")
        run("chown", "-R", f"{ROOT_ID}:{ROOT_ID}", *groups)
        yield groups
    finally:
        wait_until("the cluster's processes have ended", lambda: succeeds("sh", "-c", REMOVE_GROUPS, "sh", *groups))


@contextlib.contextmanager
def user_namespace() -> Iterator[int]:
    """Yields a process in a new one."""
    with subprocess.Popen(
        ["unshare", "--user", "sh", "-c", "echo; read _"], stdin=subprocess.PIPE, stdout=subprocess.PIPE
    ) as owner:
        assert owner.stdout
        owner.stdout.readline()
        for name in ("uid_map", "gid_map"):
            Path(f"/proc/{owner.pid}/{name}").write_text(f"0 {ROOT_ID} 65536")
        yield owner.pid


@contextlib.contextmanager
def in_network_of(pid: int) -> Iterator[None]:
    def enter(descriptor: int) -> None:
        if ctypes.CDLL(None, use_errno=True).setns(descriptor, CLONE_NEWNET) != 0:
            raise OSError(ctypes.get_errno(), "setns")

    with open("/proc/self/ns/net", "rb") as before, open(f"/proc/{pid}/ns/net", "rb") as inside:
        enter(inside.fileno())
        try:
            yield
        finally:
            enter(before.fileno())


class Cluster:
    def __init__(self, place: Path, shell: subprocess.Popen[str]) -> None:
        self.place = place
        self.shell = shell

    def tell(self, commands: str) -> None:
        assert self.shell.stdin
        print(commands, file=self.shell.stdin, flush=True)

    def wait_for_file(self, name: str) -> None:
        while not (self.place / name).exists():
            if self.shell.poll() is not None:
                raise RuntimeError("the cluster did not start: " + (self.place / "logs/shell").read_text())
            time.sleep(0.1)

    def serve(self, program: str, options: str, nice: int = 10) -> None:
        """On a real host, the pods outweigh the servers. Here all pods share the weight of four threads without `nice`."""
        self.tell(f"nice -n {nice} {program} {' '.join(options.split())} </dev/null >logs/{program} 2>&1 &")

    def start(self) -> None:
        client = f"--kubeconfig {self.place}/kubeconfig"
        self.serve("containerd", "--config containerd.toml")
        self.serve("etcd", "--unsafe-no-fsync")  # its writes would delay those of the nodes
        self.serve(
            "kube-apiserver",
            f"""--etcd-servers http://127.0.0.1:2379 --advertise-address {HOST} --secure-port 16443
            --service-cluster-ip-range {SERVICES} --tls-cert-file crt --tls-private-key-file key --token-auth-file tokens --authorization-mode RBAC
            --feature-gates MutatingAdmissionPolicy=true --runtime-config admissionregistration.k8s.io/v1beta1=true
            --kubelet-client-certificate crt --kubelet-client-key key --kubelet-preferred-address-types InternalIP
            --service-account-issuer {API} --service-account-key-file crt --service-account-signing-key-file key""",
        )
        self.tell("timeout 60 sh -c 'until ctr version; do sleep 0.2; done'")
        self.tell("ctr --namespace k8s.io images import images.tar\ntouch imported")
        self.wait_for_file("imported")
        wait_until("the API server answers", lambda: succeeds("kubectl", "get", "--raw", "/readyz"))
        alone = f"{client} --leader-elect=false --secure-port 0"
        self.serve("kube-scheduler", alone)
        self.serve("kube-controller-manager", f"{alone} --root-ca-file crt --flex-volume-plugin-dir plugins")
        self.serve("kubelet", f"{client} --config kubelet.json --node-ip {HOST}")
        self.serve("coredns", "-conf Corefile", nice=0)
        self.serve(
            "kube-proxy",
            f"""{client} --cluster-cidr {PODS} --oom-score-adj 0 --conntrack-max-per-core 0
            --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0""",
        )
        self.offer_volumes()
        run("kubectl", "apply", "--filename", Path(__file__).with_name("overcommit.yaml"))
        wait_until("the host is ready", lambda: succeeds("kubectl", "wait", "--for=condition=Ready", "node/host"))

    def offer_volumes(self) -> None:
        """Each is used once, so a new claim gets an empty one."""
        here = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": ["host"]}]}
        spec: dict[str, Any] = {
            "capacity": {"storage": "2Gi"},
            "storageClassName": "local",
            "accessModes": ["ReadWriteOnce"],
            "nodeAffinity": {"required": {"nodeSelectorTerms": [here]}},
        }
        apply(
            {
                "apiVersion": "storage.k8s.io/v1",
                "kind": "StorageClass",
                "metadata": {"name": "local", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}},
                "provisioner": "kubernetes.io/no-provisioner",
                "allowVolumeExpansion": True,
            },
            *(
                {
                    "apiVersion": "v1",
                    "kind": "PersistentVolume",
                    "metadata": {"name": directory.name},
                    "spec": {**spec, "local": {"path": str(directory)}},
                }
                for directory in (self.place / "volumes").iterdir()
            ),
        )


def prepare_directory(place: Path, images: Path) -> None:
    for name in ("logs", "network", "bin"):
        (place / name).mkdir()
    for name, content in settings(place).items():
        file = place / ("network" if name.endswith(".conflist") else "") / name
        file.write_text(content if isinstance(content, str) else json.dumps(content))
    shutil.copy(images, place / "images.tar")
    key = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test".split()
    run(
        "openssl",
        "req",
        "-x509",
        *key,
        "-addext",
        f"subjectAltName=IP:{HOST},DNS:kubernetes.default.svc",
        "-keyout",
        place / "key",
        "-out",
        place / "crt",
    )
    run("chown", "-R", f"{ROOT_ID}:{ROOT_ID}", place)


@contextlib.contextmanager
def running(tools: Path, images: Path, logs: Path) -> Iterator[None]:
    """Meanwhile, this process is in the cluster's network, and kubectl and helm use the cluster."""
    with contextlib.ExitStack() as stack:
        place = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="redlock-kubernetes-", dir="/var/tmp")))
        prepare_directory(place, images)
        stack.callback(shutil.copytree, place / "logs", logs, dirs_exist_ok=True)
        groups = stack.enter_context(control_groups())
        owner = stack.enter_context(user_namespace())
        # The cluster's root may not be able to reach the tools where they are, and must not see the machine's control groups.
        enter = f"""set -e
            for group in {shlex.join(map(str, groups))}; do echo $$ >"$group/cgroup.procs"; done
            umount --recursive /sys/fs/cgroup
            mount --bind {shlex.quote(str(tools))} bin
            exec nsenter --user --target {owner} unshare --net --mount --pid --uts --ipc --cgroup --fork --kill-child bash"""
        shell = subprocess.Popen(
            ["unshare", "--mount", "sh", "-c", enter],
            cwd=place,
            env={"PATH": f"{place}/bin:/usr/sbin:/usr/bin", "HOME": str(place)},
            stdin=subprocess.PIPE,
            stdout=stack.enter_context(open(place / "logs/shell", "w", encoding="utf-8")),
            stderr=subprocess.STDOUT,
            text=True,
            start_new_session=True,
        )
        cluster = Cluster(place, stack.enter_context(shell))
        cluster.tell(PREPARE)
        cluster.wait_for_file("prepared")
        stack.enter_context(in_network_of(shell.pid))
        assert not run("ip", "route", "show", "default"), "the cluster must have no route out"
        os.environ.update(KUBECONFIG=f"{place}/kubeconfig", KUBECACHEDIR=f"{place}/cache", NO_PROXY="*", no_proxy="*")
        cluster.start()
        yield
