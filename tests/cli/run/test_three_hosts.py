"""Three hosts elect a leader while a fourth watches. The default TTL and quarantine make this take a minute."""

from support import LIMIT, main
from test_election import ElectionTest


class ThreeHosts(ElectionTest):
    def test_with_default_settings_through_a_crash_and_an_outage(self) -> None:
        watcher = self.watcher()
        self.sees("none")
        hosts = {name: self.candidate(name) for name in "abc"}
        crashed = self.leader_after(0)
        hosts[crashed].kill()
        self.assertNotEqual(leader := self.leader_after(1), crashed)
        hosts[crashed] = self.candidate(crashed)

        for node in self.cluster.nodes:
            node.kill()
        self.sees("unknown")
        self.assertTrue(any("standing by" in line for line in hosts[leader].stderr or ()))
        terms = len(self.lines("terms"))
        for node in self.cluster.nodes:
            node.start()
        while hosts:  # each host proves that it is a candidate by leading
            host = hosts.pop(self.leader_after(terms))
            terms = len(self.lines("terms"))
            host.terminate()
            self.assertEqual(host.wait(LIMIT), 143)
        self.sees("none")
        watcher.terminate()
        self.assertEqual(watcher.wait(LIMIT), 0)
        self.assertEqual(self.lines("overlaps"), [])
        fences = [int(fence) for _, fence in self.lines("terms")]
        self.assertEqual(fences, sorted(set(fences)))


if __name__ == "__main__":
    main()
