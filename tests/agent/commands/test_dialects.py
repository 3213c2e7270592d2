"""The agent answers Valkey's and newer Redis versions' commands and script functions as those servers do.

The expected replies are also checked against the real server, if it has the feature. These two cover all of them:
    scripts/servers valkey-next -- ctest --preset dev -R agent_dialects
    scripts/servers redis-next -- ctest --preset dev -R agent_dialects
"""

import sys

from agent_client import RELEASE, AgentTest, Refusal, support

ERROR = Refusal("any error")
Exchange = tuple[list[str], object]


def command(line: str, reply: object) -> Exchange:
    return line.split(), reply


def script(text: str, reply: object, *arguments: str) -> Exchange:
    return ["EVAL", text, "1", "k", *arguments], reply


TAKE = command("SET k me NX PX 25000", "OK")
TAKE_HASH = script("redis.call('hset', KEYS[1], 'me', 1) return redis.call('expire', KEYS[1], 25)", 1)


class Dialects(AgentTest):
    def check(self, *exchanges: Exchange) -> None:
        """The first exchange changes nothing, and tells whether the real server has the feature."""
        server = support.Node(self.directory)
        self.addCleanup(server.kill)
        clients = {"agent": self.connect(self.agent()[1]), "server": self.connect(server.port)}
        if isinstance(clients["server"].ask(*exchanges[0][0]), Refusal):
            print(f"not compared with version {server.versions()[-1]}", file=sys.stderr)
            del clients["server"]
        for name, client in clients.items():
            self.addCleanup(client.ask, "DEL", "k")
            for words, expected in exchanges:
                reply = client.ask(*words)
                self.assertEqual(ERROR if isinstance(reply, Refusal) else reply, expected, f"{name}: {words}: {reply}")

    def test_delifeq(self) -> None:
        self.check(
            command("DELIFEQ k me", 0),
            TAKE,
            command("DELIFEQ k you", 0),
            command("DELIFEQ k", ERROR),
            command("delifeq k me", 1),
            TAKE_HASH,
            command("DELIFEQ k me", ERROR),
        )

    def test_delex(self) -> None:
        self.check(
            command("DELEX k IFNE me", 0),
            TAKE,
            command("DELEX k IFEQ you", 0),
            command("DELEX k IFNE me", 0),
            command("DELEX k IFEQ", ERROR),
            command("DELEX k IF me", ERROR),
            command("DELEX k ifeq me", 1),
            TAKE,
            command("DELEX k IFNE you", 1),
            TAKE_HASH,
            command("DELEX k IFEQ me", ERROR),
            command("DELEX k", 1),
        )

    def test_set_ifeq(self) -> None:
        self.check(
            command("SET k me IFEQ me", None),
            TAKE,
            command("SET k you IFEQ you PX 25000", None),
            command("SET k you IFEQ you GET", "me"),
            command("SET k me NX IFEQ me", ERROR),
            command("SET k me IFEQ me PX 25000", "OK"),
            command("SET k next IFEQ me GET KEEPTTL", "me"),
            command("GETDEL k", "next"),
            TAKE_HASH,
            command("SET k me IFEQ me", ERROR),
        )

    def test_server_is_another_name_for_redis(self) -> None:
        release = RELEASE.replace("redis.", "server.")
        self.check(script(release, 0, "me"), TAKE, script(release, 0, "you"), script(release, 1, "me"), TAKE)

    def test_sha1hex(self) -> None:
        self.check(
            script("return redis.sha1hex('abc')", "a9993e364706816aba3e25717850c26c9cd0d89d"),
            script("return redis.sha1hex(1)", "356a192b7913b04c54574d18c28d46e6395428ab"),
            script("return redis.sha1hex(redis.call('get', KEYS[1]))", "da39a3ee5e6b4b0d3255bfef95601890afd80709"),
            script("return redis.sha1hex()", ERROR),
        )

    def test_cjson(self) -> None:
        round_trip = "return cjson.encode(cjson.decode(ARGV[1]))"
        release = "if cjson.decode(redis.call('get', KEYS[1])).owner == ARGV[1] then return redis.call('del', KEYS[1]) end"
        self.check(
            script(round_trip, r'[1.5,null,true,{},"a\/é\u0000"]', r'[1.50, null, true, [], "a/\u00e9\u0000"]'),
            script(round_trip, "[1700000000000,1.2345678901235e+15]", "[1700000000000, 1234567890123456]"),
            script(round_trip, ERROR, "{"),
            script(round_trip, ERROR, "[" * 2000),
            script("return cjson.decode('null') == cjson.null", 1),
            script("return (pcall(cjson.decode, false))", None),
            script("return cjson.encode({[3] = 1})", "[null,null,1]"),
            script("return cjson.encode({[1e9] = 1})", ERROR),
            script("local t = {} t[1] = t return cjson.encode(t)", ERROR),
            script("return redis.call('set', KEYS[1], cjson.encode({owner = 'me'}), 'NX', 'PX', 25000)", "OK"),
            script(release, None, "you"),
            script(release, 1, "me"),
        )


if __name__ == "__main__":
    support.main()
