"""Every command and script function, with generated arguments and in both protocols, answers as a real Redis does, or with an
error. The exceptions are listed under "Differences from Redis" in docs/reference/agent.md.

Each trial is independent; test_like_redis.py compares sequences. REDLOCK_TRIALS and REDLOCK_SEED select a longer or another run.
"""

import itertools
import os
import random
import re
import time
from collections.abc import Sequence
from typing import Any

import support
from agent_client import Client, LargerMaxTtlTest, command
from shared import manual

TRIALS = int(os.environ.get("REDLOCK_TRIALS", "32"))  # for each command and function
SEED = int(os.environ.get("REDLOCK_SEED", "1"))

# A lowercase word stands for one of its choices, which may be several arguments or none.
GRAMMAR = {
    "DEL UNLINK EXISTS MGET": "KEY more",
    "TYPE TTL PTTL PERSIST GET STRLEN GETDEL HLEN HKEYS HGETALL ZCARD LLEN LPOP RPOP": "KEY",
    "EXPIRE PEXPIRE": "KEY ttl when",
    "EXPIREAT PEXPIREAT": "KEY moment when",
    "SET": "KEY value condition expiry get",
    "SETNX GETSET DELIFEQ HGET HEXISTS HDEL ZREM ZSCORE PUBLISH": "KEY value",
    "SETEX PSETEX": "KEY ttl value",
    "MSET MSETNX": "KEY value pair",
    "DELEX": "KEY comparison",
    "GETRANGE": "KEY integer integer",
    "HSET HMSET HSETNX HINCRBY": "KEY value integer",
    "ZADD": "KEY when score value",
    "ZCOUNT ZREMRANGEBYSCORE": "KEY limit limit",
    "ZRANGE ZREVRANGE": "KEY rank rank scores",
    "ECHO": "value",
}
CHOICES = {
    "more": "|KEY|OTHER",
    "pair": "|OTHER you|KEY me",
    "value": "me|me|me|you|\0\r\n\udcff",
    "ttl": "700000|700000|9000000|0|-1",
    "moment": f"{int(time.time()) + 700000}|{int(time.time()) + 700000}000|1|-1",
    "when": "||||NX|xx|GT|LT|CH",
    "condition": "|NX|xx|XX|IFEQ me|IFEQ you",
    "comparison": "|IFEQ me|ifeq you|IFNE me|IFNE you",
    "expiry": f"|EX 700000|px 700000|KEEPTTL|EXAT {int(time.time()) + 700000}|PXAT 1",
    "get": "|GET",
    "integer": "0|1|-1|2|-3|100|-100|9223372036854775807",
    "rank": "0|0|-1|-1|1|-5|9223372036854775807",
    "score": "0|1|+1.5|-2.5|0.1|1e3|1e20|1e-7|1700000000000.5|inf|-inf",
    "limit": "-inf|+inf|1.5|(1.5|0|(inf|2",
    "scores": "|WITHSCORES|withscores",
}
MISTAKES = ("", " 1", "1.5", "nan", "0x10", "1e400", "9223372036854775808", "NX", "XX", "GET", "KEEPTTL", "(")
STATES = {"S": "SET KEY me NX", "H": "HSET KEY me 1", "Z": "ZADD KEY 1.5 me 2 writer", "free": "EXISTS KEY"}
# The agent refuses a key without a TTL, so in transactions and scripts, these commands are followed by EXPIRE with NX.
MAY_LEAVE_NO_TTL = {"SET", "SETNX", "GETSET", "MSET", "MSETNX", "PERSIST", "HSET", "HMSET", "HSETNX", "HINCRBY", "ZADD"}
# Returns a key's contents and its TTL.
INSPECT = """local read = {string = {'get'}, none = {'get'}, hash = {'hgetall'}, zset = {'zrange', 0, -1, 'withscores'}}
local how = read[redis.call('type', KEYS[1]).ok]
return {how[1], redis.call(how[1], KEYS[1], unpack(how, 2)), redis.call('pttl', KEYS[1])}"""
SIGNAL = "redis.call('del', KEYS[2]) local n = redis.call(ARGV[1], KEYS[1], 'go') redis.call('expire', KEYS[1], 5) return n"
# Commands that depend on the connection's state or on each other.
DIALOGUE = """PING; PING text; SELECT 1; SELECT -1; SELECT x; SELECT 0; CLIENT GETNAME; CLIENT SETNAME me; CLIENT GETNAME; HELLO 4
CONFIG GET timeout; CONFIG GET unknown; AUTH secret; EXEC; DISCARD; WATCH; UNWATCH; MULTI; EXEC; MULTI; PING; DISCARD
WATCH a; SET a me NX EX 600; MULTI; GET a; EXEC; SCAN x; MULTI; DEL a; GET; EXEC; DEL a
SCRIPT LOAD return{}; SCRIPT EXISTS SHA none; EVALSHA SHA 0; EVALSHA_RO SHA 0; EVALSHA SHA 1; SCRIPT FLUSH; EVALSHA SHA 0
EVAL_RO return(redis.call('del','a')) 0; EVAL return#redis.call('TIME') 0; EVAL return(redis.call('SELECT',1)) 0
EVAL return(type(select(2,pcall(redis.call,'get')))) 0; EVAL READONLY 0; BLPOP a 0.01; BRPOP a -1
EVAL SIGNAL 2 list a LPUSH; BLPOP a list 5; EVAL SIGNAL 2 list a RPUSH; BRPOP list 5
UNSUBSCRIBE; SUBSCRIBE a; PSUBSCRIBE a*; PING; PING text; PUNSUBSCRIBE; UNSUBSCRIBE a; RESET; GET a; QUIT"""

# Describes values without the losses of a script's reply.
SHOW = """local function show(value)
  if type(value) == 'number' then return value ~= value and 'NaN' or string.format('number %.17g', value) end
  if type(value) == 'string' then return {value} end
  if type(value) ~= 'table' then return type(value) == 'boolean' and tostring(value) or type(value) end
  local keys, shown = {}, {'table'}
  for key in pairs(value) do keys[#keys + 1] = key end
  table.sort(keys, function(a, b) return type(a) .. tostring(a) < type(b) .. tostring(b) end)
  for _, key in ipairs(keys) do shown[#shown + 1] = {show(key), show(value[key])} end
  return shown
end
local function pack(...) return {n = select('#', ...), ...} end
"""
LUA = {
    "n": "0|1|2|3|-1|-2|-20|1.5|-0.5|16|65|300|2^53|2^50+1|1/3|1e100|1/0|'2'",
    "s": r"''|'a'|'b'|'abcab'|'A b'|'-X y\r\n'|'a\0\255/'|'.'|'#'|'0x1F'|' 12 '|'1e2'",
    "t": "{}|{3,1,2}|{'b','a'}|{a=1}|{1,{2,{}}}|{[1]=1,[3]=3}|{[30]=1}|{true,false}|{cjson.null}|{ok='fine'}|{err='BAD thing'}",
    "f": "type|function() end|function(a,b) return b end|function() error({1}) end|function() error({err='BAD thing'}) end",
    "o": "nil|true|false|cjson.null",
    "p": "'%d'|'%5.2f'|'%s'|'%q'|'%x'|'%g'|'%c'|'%%'|'%-5s'|'%i'|'%e'",
    "j": r"""'[]'|'{}'|'null'|'[1,null,2.5]'|'{"a":{"b":true}}'|'"\\u00e9\\ud83d\\ude00"'|'12345678901234567'|'0x10'|'nan'|'[1,]'""",
    "r": "2^63-1024|-2^63|{double=1.5}|{double=1/0}|{double='1'}|{map={a={true}}}|{map={}}|{set={a=true}}|{big_number='1'}"
    r"|{verbatim_string={format='txt',string='a'}}|{ok='a\nb\0c'}|{ok=1}|{err='BAD'}|{1,nil,2}|{{double=2},false}",
}
# The keys of LUA for each argument. Other functions get those of their library, or any values.
SIGNATURES = {"string": "snn", "string.find": "ssno", "string.format": "pn", "string.char": "nn", "math": "nn", "table": "tnn"}
SIGNATURES |= {"table.foreach": "tf", "table.foreachi": "tf", "cjson.decode": "j", "redis": "s", "redis.setresp": "n"}
SIGNATURES |= {"pcall": "fn", "xpcall": "ff", "setmetatable": "tt", "unpack": "tnn", "tonumber": "sn", "rawset": "tsn"}
SIGNATURES |= dict.fromkeys(("table.sort", "next", "pairs", "ipairs"), "t") | {"table.concat": "ts", "rawget": "tn"}
SIGNATURES |= {"select": "n??", "cjson.encode": "?"}
NOT_FROM_LUA = ("redis.", "cjson.", "string.find", "string.rep", "pcall")
ALWAYS_FAIL = {"error", "table.setn", "string.match", "string.gmatch", "string.gfind", "string.gsub"}
# Listed differences, and the two functions that test_commands() compares.
NOT_COMPARED = {"math.random", "gcinfo", "redis.log", "redis.set_repl", "redis.call", "redis.pcall"}
NAMES = """local names = {}
for name, value in pairs(_G) do
  if type(value) ~= 'table' then names[#names + 1] = name
  elseif name ~= '_G' and name ~= 'server' then for field in pairs(value) do names[#names + 1] = name .. '.' .. field end end
end
return names"""

Reply = tuple[str, Any]  # its type byte and its contents


class TypedClient(Client):
    def read(self) -> Reply:
        line = self._lines.readline().decode("latin-1")
        kind, text = line[0], line[1:-2]
        if kind in "$=" and text != "-1":
            return kind, self._lines.read(int(text) + 2)[:-2].decode("latin-1")
        if kind in "*%~>" and text != "-1":
            return kind, [self.read() for _ in range(int(text) * (2 if kind == "%" else 1))]
        return (f"{kind}nil", "") if kind in "$*" else (kind, text)

    def pipeline(self, commands: Sequence[Sequence[str]]) -> list[Reply]:
        self.socket.sendall(b"".join(command(*each) for each in commands))
        return [self.read() for _ in commands]


def normalized(reply: Reply, rounds_ttl: bool = False) -> Reply:
    """Removes what differs between two Redis servers, too: addresses, the wording of errors, and the digits of fractions."""
    kind, value = reply
    if isinstance(value, list):
        return kind, [normalized(part, rounds_ttl) for part in value]
    if kind == "-":
        return kind, value.split(" ")[0]
    if kind in "$," and re.fullmatch(r"-?\d+(\.\d+|(\.\d+)?e[-+]\d+)", value):
        return kind, float(value)
    if rounds_ttl and (ttl := re.fullmatch(r"(number )?(\d{3,})", value)) and (kind == ":" or ttl[1]):
        return kind, f"{int(ttl[2]):.0e}"
    return kind, re.sub(r": (0x[0-9a-f]+|\(nil\))", "", value)


def has_error(reply: Reply) -> bool:
    return reply[0] == "-" or (isinstance(reply[1], list) and any(map(has_error, reply[1])))


def routes(words: list[str], expiring: Sequence[str]) -> list[list[list[str]]]:
    """Returns the ways to send a command: by itself, in a transaction, and from scripts. `expiring` are keys that need a TTL."""
    expire = "".join(f" redis.call('expire', '{key}', 5000, 'NX')" for key in expiring)
    call = f"local reply = redis.call(unpack(ARGV)){expire}"
    scripts = [f"{SHOW} redis.setresp({resp}) {call} return {result}" for resp in "23" for result in ("reply", "show(reply)")]
    transaction = [["MULTI"], words, *(["EXPIRE", key, "5000", "NX"] for key in expiring), ["EXEC"]]
    return [[words]] * 3 + [transaction] + [[["EVAL", script, "1", words[1], *words]] for script in scripts]


def creation(state: str, key: str) -> list[list[str]]:
    """Returns the transaction that puts a key into one of STATES."""
    return [["MULTI"], state.replace("KEY", key).split(), ["EXPIRE", key, "3000"], ["EXEC"]]


class SameAnswers(LargerMaxTtlTest):
    max_ttl = "2500h"  # the longest TTL of CHOICES

    def setUp(self) -> None:
        super().setUp()
        redis = support.Node(self.directory)
        self.addCleanup(redis.kill)
        if int(redis.versions()[0].split(".")[0]) < 7:
            self.skipTest("the agent answers like Redis 7")
        ports = self.agent()[1], redis.port
        self.pairs = {version: [TypedClient(port) for port in ports] for version in "23"}
        for version, pair in self.pairs.items():
            for client in pair:
                self.addCleanup(client.close)
                client.ask("HELLO", version)
        self.agent_port, self.redis = ports[0], self.pairs["2"][1]
        self.chance = random.Random(SEED)

    def compare(self, version: str, commands: list[list[str]], what: object, rounds_ttl: bool = False) -> bool:
        """Returns whether the last command got the same answer, as opposed to an error."""
        agent, redis = self.pairs[version]
        self.latest = agent.pipeline(commands)[-1]
        ours = normalized(self.latest, rounds_ttl)
        if has_error(ours):
            return False  # without asking Redis 7.0, which crashes on some errors of scripts
        theirs = normalized(redis.pipeline(commands)[-1], rounds_ttl)
        self.assertTrue(ours == theirs, f"RESP{version}, {what}: {ours}, but Redis says {theirs}")
        return True

    def arguments(self, grammar: str) -> list[str]:
        choices = [self.chance.choice(CHOICES.get(word, word).split("|")) for word in grammar.split()]
        words = [word for choice in choices for word in choice.split(" ") if word]
        if self.chance.random() < 0.2:
            at = self.chance.randint(1, len(words))
            words[at : at + self.chance.randint(0, 1)] = self.chance.sample(MISTAKES, self.chance.randint(0, 1))
        return words

    def try_command(self, name: str, grammar: str, trial: int) -> bool:
        version, keys = "23"[trial % 2], {"KEY": f"{name}-{trial}", "OTHER": f"other-{name}-{trial}"}
        state = self.chance.choice([*STATES.values(), STATES["free"], *[STATES.get(name[0], STATES["S"])] * 4])
        words = [keys.get(word, word) for word in (name, *self.arguments(grammar))]
        if "IFEQ" in words and has_error(self.redis.ask("SET", "absent", "", "IFEQ", "")):
            return False
        ways = routes(words, [key for key in keys.values() if key in words and name in MAY_LEAVE_NO_TTL])
        route = trial // 2 % len(ways)
        what = f"{words} by route {route} after {state}"
        answered = self.compare(version, creation(state, keys["KEY"]) + ways[route], what, rounds_ttl=name.endswith("TTL"))
        if answered:
            inspected = self.compare(version, [["EVAL", INSPECT, "1", keys["KEY"]]], f"the key after {what}", True)
            self.assertTrue(inspected, f"the key after {what}: {self.latest}")
        if name.startswith("MSET"):  # a mistake can turn any word into a key
            self.compare(version, [*(["DEL", word] for word in words), ["PING"]], what)
        return answered

    def test_commands(self) -> None:
        for names, grammar in GRAMMAR.items():
            for name in names.split():
                if self.redis.ask("COMMAND", "INFO", name)[1][0][0] != "*":
                    continue  # only Redis 8.4 has DELEX, and only Valkey 9 has DELIFEQ
                with self.subTest(name):
                    self.assertGreater(sum(self.try_command(name, grammar, trial) for trial in range(TRIALS)), TRIALS / 20)

    def test_dialogue(self) -> None:
        texts = {"SHA": self.redis.ask("SCRIPT", "LOAD", "return{}")[1], "SIGNAL": SIGNAL}
        texts["READONLY"] = "#!lua flags=no-writes\nreturn redis.call('del', 'a')"
        for (version, pair), line in itertools.product(self.pairs.items(), re.split("[;\n]", DIALOGUE)):
            with self.subTest(line, version=version):
                self.assertEqual(*(normalized(each.ask(*(texts.get(word, word) for word in line.split()))) for each in pair))

    def test_scan(self) -> None:
        def scan(client: TypedClient, options: str, cursor: str = "0") -> list[Reply]:
            (_, cursor), (_, keys) = client.ask("SCAN", cursor, *options.split())[1]
            return sorted({*keys, *(scan(client, options, cursor) if cursor != "0" else [])})

        for name, state in STATES.items():
            self.assertTrue(self.compare("2", creation(state, f"scan-{name}"), state))
        for pair, options in itertools.product(self.pairs.values(), ("?", "[H-S]", "[^S] COUNT 1", "* TYPE hash", r"\Z")):
            self.assertEqual(*(scan(client, f"MATCH scan-{options}") for client in pair))

    def test_hello_does_not_change_earlier_replies(self) -> None:
        commands = [["GET", "a"], ["HELLO", "3"], ["GET", "a"], ["RESET"], ["GET", "a"]]
        self.assertEqual(*(client.pipeline(commands)[::2] for client in self.pairs["2"]))

    def test_no_command_is_left_out(self) -> None:
        tables = "".join(file.read_text() for file in manual.ROOT.glob("src/agent/keeper/commands/*_commands.cpp"))
        listed = str(manual.table("docs/reference/agent.md", "data type"))
        names = {*re.findall(r'\{"([A-Z]+)", \d', tables), *re.findall(r"`([A-Z]+)`", listed)}
        self.assertEqual(names - set(re.findall("[A-Z]+", " ".join([*GRAMMAR, DIALOGUE]))), {"INCR"})

    def try_function(self, name: str, trial: int) -> bool:
        signature = SIGNATURES.get(name, SIGNATURES.get(name.split(".")[0], "??"))
        kinds = [kind if kind in LUA and self.chance.random() < 0.9 else self.chance.choice("nsto") for kind in signature + "?"]
        count = self.chance.choice([len(signature), self.chance.randint(0, len(kinds))])
        values = [self.chance.choice(LUA[kind].split("|")) for kind in kinds[:count]]
        if name in ("pcall", "xpcall") and not (values and values[0].startswith("function")):
            return False  # the result would be the wording of an error
        if name == "getmetatable" and values and values[0].startswith("'"):
            return False  # the result would be the string library, which lacks `dump`
        script = f"{SHOW} local a = pack({', '.join(values)}) return show({{pack({name}(unpack(a, 1, a.n))), a}})"
        return self.compare("23"[trial % 2], [["EVAL", script, "0"]], f"{name}({', '.join(values)})")

    def test_script_functions(self) -> None:
        names = set(self.connect(self.agent_port).ask("EVAL", NAMES, "0"))
        self.assertGreater(names, NOT_COMPARED)
        for name in sorted(names - NOT_COMPARED):
            with self.subTest(name):
                self.assertTrue(self.compare("2", [["EVAL", f"{SHOW} return show({name})", "0"]], name))
                if self.redis.ask("EVAL", f"return type({name})", "0")[1] == "function":
                    trials = TRIALS * 4 if name.startswith(NOT_FROM_LUA) else TRIALS // 2
                    answered = sum(self.try_function(name, trial) for trial in range(trials))
                    self.assertEqual(answered == 0, name in ALWAYS_FAIL)

    def test_script_results(self) -> None:
        for version, inner, value in itertools.product("23", "23", "|".join(LUA.values()).split("|")):
            with self.subTest(value, version=version, setresp=inner):
                answered = self.compare(version, [["EVAL", f"redis.setresp({inner}) return {value}", "0"]], value)
                self.assertEqual(answered, not re.match(r"1e100|1/0|\{(err|set|big_number|verbatim_string)=", value))

    def test_numbers_as_arguments(self) -> None:
        script = "redis.call('set', 'n', %s, 'NX') return tonumber(redis.call('getdel', 'n')) == %s + 0"
        for value in LUA["n"].split("|"):
            self.assertTrue(self.compare("2", [["EVAL", script % (value, value), "0"]], value))


if __name__ == "__main__":
    support.main()
