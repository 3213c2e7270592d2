"""Runs the tests of the NuGet package on real nodes, and uses it outside the source tree as docs/use/dotnet.md says.

`scripts/test nuget` builds the package first.
"""

import contextlib
import http.client
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import support
from shared import manual, registry
from shared.processes import Process

ROOT = Path(__file__).resolve().parents[2]
QUIET = {"DOTNET_NOLOGO": "1", "MSBUILDDISABLENODEREUSE": "1", "UseSharedCompilation": "false"}
# Pauses a seller before each of its statements, while the next holder runs up to each of its own.
PAUSED_SALES = """using Dapper;
using Microsoft.Data.Sqlite;

var servers = new QuorumLock.InMemoryLocks { Fencing = true };
using var locks = servers.CreateProvider();
using var db = new Paused(-1, () => { });
db.Open();
db.Execute("CREATE TABLE stock (item INT, amount INT, fence BIGINT NOT NULL DEFAULT 0)");
foreach (var (oldSteps, newSteps) in from o in new[] { 0, 1, 2 } from n in new[] { 0, 1, 2 } select (o, n))
{
    db.Execute("DELETE FROM stock; INSERT INTO stock (item, amount) VALUES (42, 1)");
    TaskCompletionSource arrived = new(), resumed = new();
    Task<string>? next = null;
    using var nextDb = new Paused(newSteps, () => { arrived.SetResult(); resumed.Task.Wait(); });
    using var oldDb = new Paused(oldSteps, () =>
    {
        servers.Lose("stock:42");
        next = Task.Run(() => Stock.SellAsync(locks, nextDb, 42));
        Task.WaitAny(next, arrived.Task);
    });
    var old = await Stock.SellAsync(locks, oldDb, 42);
    resumed.SetResult();
    var sold = new[] { old, await next! }.Count(result => result == "sold");
    Console.Write($"{sold}/{db.QuerySingle<int>("SELECT amount FROM stock")} ");
}

class Paused(int steps, Action pause) : SqliteConnection("Data Source=shop;Mode=Memory;Cache=Shared")
{
    protected override System.Data.Common.DbCommand CreateDbCommand()
    {
        if (steps-- == 0) pause();
        return base.CreateDbCommand();
    }
}
"""


def ask(port: int, method: str, path: str) -> tuple[int, str]:
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=60)) as connection, contextlib.suppress(
        OSError
    ):
        connection.request(method, path)
        answer = connection.getresponse()
        return answer.status, answer.read().decode()
    return 0, ""


class Contracts(support.ProgramTest):
    def test_all(self) -> None:
        os.environ.update(QUIET, REDLOCK_NODES=self.cluster.urls())
        place = ROOT / "build/nuget/tests"
        registry.install("NuGet", ["dotnet", "build", Path(__file__).parent, "--artifacts-path", place])
        subprocess.run(["dotnet", place / "bin/Tests/debug/Tests.dll"], check=True)


class NewUser(support.OwnNodesTest):
    project: Path
    variables: dict[str, str]

    @classmethod
    def setUpClass(cls) -> None:
        place = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="redlock-dotnet-")))
        cls.project = place / "Shop"
        # NuGet would keep an earlier package of the same version.
        shutil.rmtree(ROOT / "build/nuget/packages/quorumlock", ignore_errors=True)
        cls.variables = {**os.environ, **QUIET, "FEED": str(ROOT / "build/nuget/feed")}
        cls.variables["NUGET_PACKAGES"] = str(ROOT / "build/nuget/packages")
        cls.shell(manual.strict(manual.DOTNET_PACKAGE.lines()), place)

    @classmethod
    def shell(cls, script: str, place: Path) -> None:
        done = subprocess.run(["bash", "-c", script], cwd=place, env=cls.variables, capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise AssertionError(done.stdout + done.stderr)

    def publish(self, source: str, options: str = "") -> Path:
        (self.project / "Program.cs").write_text(source, encoding="utf-8")
        self.shell(f"dotnet publish -warnaserror --output {self.path('app')} {options}", self.project)
        return Path(self.path("app"))

    def serve(self, *command: str | Path) -> int:
        port = support.free_port()
        settings = {"ConnectionStrings__Locks": self.cluster.urls(), "ASPNETCORE_URLS": f"http://127.0.0.1:{port}"}
        self.server = Process(command, Path(self.path("shop.log")), {**settings, "HOME": self.directory})
        self.addCleanup(self.server.end)
        self.server.start()
        support.eventually(lambda: ask(port, "GET", "/")[0], "the application starts")
        return port

    def assert_locks(self, port: int) -> None:
        self.assertEqual(ask(port, "GET", "/health"), (200, "Healthy"))
        token = self.take("order:größe")
        self.assertEqual(ask(port, "POST", "/orders/gr%C3%B6%C3%9Fe")[0], 409)
        self.expect(self.redlock("release", "order:größe", token), 0)
        with ThreadPoolExecutor(3) as customers:
            answers = set(customers.map(lambda _: ask(port, "POST", "/orders/7"), range(3)))
        self.assertEqual([status for status, _ in answers], [200] * 3, "each has its own fencing token")
        self.assert_free("order:7")

    def test_on_linux(self) -> None:
        self.assert_locks(self.serve("dotnet", self.publish(manual.DOTNET_PROGRAM.block().code) / "Shop.dll"))

    def test_the_leader_and_the_password_callback(self) -> None:
        token = 'var objectId = "default"; Task<string> GetTokenAsync(CancellationToken _) => Task.FromResult("any");\n'
        source = manual.DOTNET_PROGRAM.block().code.replace("var app", "builder.Services.AddHostedService<Outbox>();\nvar app")
        source = source.replace("options.Fencing", token + manual.DOTNET_CREDENTIALS.block().code + "options.Fencing")
        self.serve("dotnet", self.publish(source + manual.DOTNET_LEADER.block().code) / "Shop.dll")
        support.eventually(lambda: self.cluster.nodes[0].call("EXISTS", "lock:outbox"), "it leads")

    def test_the_fenced_sale_oversells_nothing_wherever_its_holder_is_paused(self) -> None:
        self.project = Path(shutil.copytree(self.project, self.path("Shop"), ignore=shutil.ignore_patterns("bin", "obj")))
        packages = [*manual.inline("docs/use/dotnet.md", "dotnet add"), "dotnet add package Microsoft.Data.Sqlite"]
        self.shell(manual.strict(packages), self.project)
        (self.project / "Stock.cs").write_text(manual.DOTNET_FENCING.block().code, encoding="utf-8")
        said = subprocess.check_output(["dotnet", self.publish(PAUSED_SALES) / "Shop.dll"], text=True, timeout=support.LIMIT)
        self.assertEqual(said.split(), ["1/0"] * 9, "sold, and left in stock")

    def test_the_native_library_with_musl(self) -> None:
        if not (ROOT / "build/nuget/runtimes/linux-musl-x64").exists():
            self.skipTest("it needs zig or micromamba")
        app = self.publish("return;", "--runtime linux-musl-x64 --self-contained false -p:UseAppHost=false")
        self.shell(f"musl-gcc -I{ROOT}/include {ROOT}/examples/c/lock.c -L. -lredlock_native -Wl,-rpath,{app} -o lock", app)
        self.shell(f"./lock {self.cluster.urls().replace('127.0.0.1', 'localhost')} job", app)

    def test_another_platform_gets_a_warning(self) -> None:
        with self.assertRaisesRegex(AssertionError, "QL0001.*linux-musl-arm64"):
            self.publish("return;", "--runtime linux-musl-arm64 --self-contained false -p:UseAppHost=false")

    def test_under_wine(self) -> None:
        app = self.publish(
            manual.DOTNET_PROGRAM.block().code, "--runtime win-x64 --self-contained -p:InvariantGlobalization=true"
        )
        self.assert_locks(self.serve(ROOT / "scripts/wine", app / "Shop.exe"))

    def test_a_new_server_says_why_it_grants_nothing_and_the_setup_for_development_is_quick(self) -> None:
        node = support.Node(self.directory)
        self.addCleanup(node.kill)
        setup = manual.DOTNET_DEVELOPMENT.block().code.replace("6379", str(node.port))
        use = """var provider = builder.Build().Services.GetRequiredService<QuorumLockProvider>();
            using var redis = new System.Net.Sockets.TcpClient("127.0.0.1", PORT);
            for (var test = 0; test < 100; test++)
            {
                await (await provider.TryAcquireAsync("a"))!.DisposeAsync();
                redis.GetStream().Write("FLUSHALL\\r\\n"u8);
                redis.GetStream().ReadExactly(new byte[5]);
            }
            using var guarded = new QuorumLockProvider("localhost:PORT");
            try { await guarded.TryAcquireAsync("a"); } catch (QuorumLockException error) { Console.WriteLine(error.Message); }
            """
        use = use.replace("PORT", str(node.port))
        source = "using QuorumLock;\nvar builder = WebApplication.CreateBuilder(args);\n" + setup + use
        app = self.publish(source + manual.DOTNET_UNIT_TEST.block().code)
        said = subprocess.run(
            ["dotnet", app / "Shop.dll"], capture_output=True, text=True, timeout=support.LIMIT, check=True
        ).stdout
        self.assert_mentions(said, "MaxTtl", "30 s", "dev=true", "True")

    @unittest.skipUnless(os.geteuid() == 0, "it needs root, to limit the threads of a user without other processes")
    def test_an_outage_cancels_all_tokens_within_a_thread_limit(self) -> None:
        source = """using var locks = new QuorumLock.QuorumLockProvider(args[0]);
            var handles = Enumerable.Range(0, 300).Select(number => locks.AcquireLock($"order:{number}")).ToList();
            var tokens = handles.ConvertAll(held => held.HandleLostToken);
            Console.WriteLine("held");
            tokens.ForEach(token => token.WaitHandle.WaitOne());
            new Thread(() => Console.WriteLine($"{handles.Count} lost")).Start();  // room is left for the application
            """
        app = self.publish("using Medallion.Threading;\n" + source)
        self.shell(f"chmod -R a+rX {self.directory}", app)
        user = str(2_000_000 + os.getpid())
        limited = ["prlimit", "--nproc=100", "setpriv", "--reuid", user, "--regid", user, "--clear-groups"]
        holder = subprocess.Popen([*limited, "dotnet", app / "Shop.dll", self.cluster.urls()], stdout=subprocess.PIPE, text=True)
        self.addCleanup(holder.kill)
        assert holder.stdout
        self.assertEqual(holder.stdout.readline(), "held\n")
        for node in self.cluster.nodes:
            node.kill()
        self.assertEqual((holder.communicate(timeout=support.LIMIT)[0], holder.returncode), ("300 lost\n", 0))

    def test_the_lines_of_the_readme(self) -> None:
        head = "using QuorumLock;\nvar nodes = args[0];\n"
        sell = 'static Task SellAsync(CancellationToken lost) => Console.Out.WriteAsync($"{lost.CanBeCanceled}");'
        app = self.publish(head + manual.README_DOTNET.block().code + sell)
        self.assertEqual(subprocess.check_output(["dotnet", app / "Shop.dll", self.cluster.urls()], text=True), "True")


if __name__ == "__main__":
    if shutil.which("dotnet") is None:
        print("skipped: dotnet is not installed")
        sys.exit(77)
    unittest.main(argv=[sys.argv[0], "-v", *sys.argv[1:]])
