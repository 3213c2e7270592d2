// Every command of the program with its texts. The parser, the shell completions, `--help` and the synopsis
// of the manual read this table; the options are in options_table.h.
#pragma once

#include <array>
#include <string_view>

namespace redlock::cli {

struct CommandText {
  std::string_view name;
  std::string_view arguments;  // the arguments that follow the options
  std::string_view summary;    // one phrase for the list of commands
  // Paragraphs that --help prints above and below the list of options. A line that begins with a blank is
  // not wrapped.
  std::string_view above{};
  std::string_view below{};
};

// The shell completions offer the commands in this order.
// clang-format off
inline constexpr auto kCommands = std::to_array<CommandText>({
  {.name = "run", .arguments = "NAME ... -- CMD [ARG...]", .summary = "run CMD while holding the lock",
   .above = "Waits for the lock, runs CMD while holding it, releases it, and exits with CMD's exit code. "
            "CMD finds REDLOCK_NAME and REDLOCK_TOKEN in its environment. If the lock is lost, redlock ends "
            "CMD's process group with SIGTERM and then SIGKILL, before another client can have the lock; "
            "the exit code is 76 then."
            "\n\nWith several names, redlock takes all these locks or none, in whatever order others name them. "
            "REDLOCK_NAME and REDLOCK_TOKEN are then those of the first, and REDLOCK_OUTER lists the others as "
            "TOKEN:NAME.",
   .below = "A cron job on many hosts that one of them is to do: choose a D that is longer than the hosts' "
            "clocks are apart, and shorter than the time between two runs."
            "\n\n  redlock run --wait-settling --at-least 30s --conflict-exit-code 0 NAME -- CMD"},
  {.name = "acquire", .arguments = "NAME", .summary = "take the lock for --ttl, print its token",
   .above = "Takes the lock, prints its token and exits. The lock lives for --ttl unless you extend or "
            "release it.",
   .below = "  token=$(redlock acquire --ttl 30s deploy) || exit"
            "\n  ./deploy"
            "\n  redlock release deploy \"$token\""},
  {.name = "extend", .arguments = "NAME TOKEN", .summary = "let the lock live for --ttl from now",
   .above = "Lets the lock live for --ttl from now; never shortens its life. Exits with 76 if TOKEN does "
            "not hold it."},
  {.name = "release", .arguments = "NAME TOKEN", .summary = "release the lock",
   .above = "Releases the lock. Exits with 1 if TOKEN did not hold it any more."},
  {.name = "inspect", .arguments = "NAME ...", .summary = "show what every node says about a lock",
   .above = "Shows for each node the state, owner and time left of each lock, and what a majority says. "
            "Exits with 65 if it finds a fault: a key that never expires or is no lock, or votes that are "
            "split for good."},
  {.name = "list", .arguments = "[PATTERN]", .summary = "show all locks that are held",
   .above = "Shows all locks that are held, or those whose names fit PATTERN: who holds each lock and since "
            "when, how long it lasts unless it is extended, and how many clients wait for it. In PATTERN, "
            "* stands for any characters, ? for one, and [abc] for one of these."
            "\n\n  redlock list 'order:*' --older-than 10m",
   .below = "A program with the library is known by its token alone until it extends the lock for the first time, "
            "after a third of the ttl. The user of 'redlock list' needs the right +scan (docs/operate/acl.md)."},
  {.name = "top", .arguments = "[PATTERN]", .summary = "watch the nodes and all held locks",
   .above = "Shows the same as 'redlock list', and the state of the nodes, again and again. q ends it, s "
            "changes the order, and the arrow keys and the space bar scroll."},
  {.name = "break", .arguments = "NAME", .summary = "end a lock, whoever holds it",
   .above = "Ends the lock on every node, whoever holds it. Shows the holder and asks. Then it takes the "
            "lock from the holder, which learns this with its next extension; waits for as long as the "
            "holder may still rely on the lock; and frees it. Exits with 1 if nobody held it."},
  {.name = "replace", .arguments = "OLD NEW", .summary = "exchange one node for another",
   .above = "Lets the node NEW vote instead of OLD, while locks are held and taken. Waits until the last locks that "
            "need OLD's vote have ended, which takes --max-ttl. Change the settings of the hosts before or after, in "
            "any order. After an interruption, the same command goes on."
            "\n\n  redlock replace 10.0.0.5:6379 10.0.0.6:6379",
   .below = "OLD and NEW are URLs as in --nodes, or addresses, which get the login of the other nodes. When the "
            "command has ended, switch OLD off."},
  {.name = "status", .arguments = "", .summary = "show the nodes, and whether enough vote",
   .above = "Shows the nodes: their versions, whether they vote, how far away they and their clocks are, "
            "and how many locks they keep. Exits with 0 if enough of them vote, and with 69 if not."
            "\n\n  ready          its votes count"
            "\n  settling       its votes count once every lock that it may have forgotten"
            "\n                 is over"
            "\n  unmarked       new or emptied: run 'redlock init', or it will settle"
            "\n  changed        restarted, promoted or has evicted keys: it will settle"
            "\n  evicting       may evict undetected: set maxmemory-policy noeviction"
            "\n  mismatched     has other settings, or a corrupt mark"
            "\n  replica        not a master, so it has no vote"
            "\n  same server    two URLs lead to it"
            "\n  joining        votes when 'redlock replace' has ended"
            "\n  not listed     replaced, or never one of the nodes that vote"
            "\n  refused, unreachable"
            "\n                 it could not be asked",
   .below = "CLOCK is the node's clock minus the clock of this host. Columns without room are left out."},
  {.name = "probe", .arguments = "NODE", .summary = "succeed if this node votes",
   .above = "Exits with 0 if NODE votes, and with 69 if not. A node that is new or was restarted begins to settle. NODE "
            "is one of --nodes, by its URL or as host:port. Give the probe the settings of the clients, with all nodes: "
            "it writes nothing if a node that answers has others. The other nodes need not answer."
            "\n\n  ssh redis1 systemctl restart redis-server && redlock probe redis1 --wait 2m",
   .below = "With --health, it stays beside the node, and /ready says whether the node votes."},
  {.name = "health", .arguments = "ADDRESS:PORT[/PATH]", .summary = "ask a program that has --health",
   .above = "Asks an agent, exporter, probe or run that was started with --health, and prints its answer. Exits with 0 if "
            "that is good, and with 69 if not, or if none comes within 3s. It needs no settings."
            "\n\n  /alive    the process works"
            "\n  /ready    agent, exporter: a majority votes; probe: its node votes;"
            "\n            run: it holds the lock, or waits while a majority votes"
            "\n  /leader   run: CMD runs, and the lock is held",
   .below = "Without a PATH, it asks for /ready."},
  {.name = "doctor", .arguments = "", .summary = "find what is wrong, and what to do",
   .above = "Looks for what makes locks fail or unsafe: nodes that do not vote, replicas, eviction, "
            "persistence, clocks, access, rights, keys, versions. For each finding it says what it means "
            "and what to do. It only reads. Exits with 0 if it finds nothing or only notes, with 1 for "
            "warnings, with 2 for errors.",
   .below = "docs/operate/acl.md has the rights that doctor needs. What it may not read becomes a note."},
  {.name = "exporter", .arguments = "", .summary = "serve metrics to Prometheus",
   .above = "Serves metrics over HTTP, under /metrics, until a signal ends it: whether clients can get locks, the "
            "state of each node, and how many locks of each kind are held and waited for. One for each deployment "
            "is enough. It asks the nodes when Prometheus asks, and at most every few seconds."},
  {.name = "agent", .arguments = "", .summary = "serve locks to clients of Redis",
   .above = "Serves locks to programs in any language, which lock as with a single Redis: they connect here instead. "
            "The nodes keep their locks, so a lock survives the loss of a node, and excludes 'redlock run' with the "
            "same name. Runs until a signal ends it. The locks then stay with their holders."
            "\n\n  redlock agent --listen unix:/run/redlock/agent.sock --listen 127.0.0.1:6380",
   .below = "docs/use/agent.md says what to change in a program."},
  {.name = "bench", .arguments = "", .summary = "measure how fast locks can be had",
   .above = "Takes and releases locks with names of its own, by 1, 8 and 64 callers, and shows how many locks a second "
            "that gives and how long a call takes. Says how short a ttl may be on such nodes. Refuses if locks are held, "
            "since measuring keeps the nodes busy."
            "\n\nRun it on the machine where the clients will run: most of the time is spent in the network."},
  {.name = "slots", .arguments = "", .summary = "propose nodes in a Redis Cluster",
   .above = "Proposes a list of hash slots on five different masters, or on three or one in a smaller cluster. The first "
            "of --nodes names the cluster, and the tags begin with its tag."
            "\n\n  redlock --nodes redis+cluster://cache1,cache2/locks slots",
   .below = "Store the list. Never compute it anew in a script: clients with other slots do not see each other's locks."},
  {.name = "init", .arguments = "", .summary = "let the nodes of a new deployment vote",
   .above = "Lets all nodes vote at once, when a deployment is new and no lock was ever given on it. "
            "Refuses, and writes nothing, unless every node answers, is a master, cannot evict keys undetected and "
            "is unmarked. Without init, the first client makes new nodes settle, and locks can be had after "
            "--max-ttl."
            "\n\nA database gets its tables from the first client, too. Where its user may not make any, "
            "--print-sql prints the statements for an administrator."
            "\n\nNever run it at boot: a node that forgot its locks in a crash would vote at once, and two "
            "clients could hold one lock.",
   .below = "--force, --force-node, --heal and --reconfigure ask first."},
  {.name = "config", .arguments = "", .summary = "show the settings and their sources",
   .above = "Shows every setting, and where its value comes from: the command line, the environment, the "
            "settings file with its line, or the default. Passwords are shown as ***."},
  {.name = "completion", .arguments = "SHELL", .summary = "print the script for bash, zsh or fish",
   .above = "Prints a script that completes commands and options in SHELL, which is bash, zsh or fish."
            "\n\n  source <(redlock completion bash)     # in ~/.bashrc"
            "\n  source <(redlock completion zsh)      # in ~/.zshrc, after compinit"
            "\n  redlock completion fish > ~/.config/fish/completions/redlock.fish"},
  {.name = "help", .arguments = "[COMMAND]", .summary = "show this, or more about a command"},
});
// clang-format on

}  // namespace redlock::cli
