"""Credentials that expire while the agent, `run` and `bench` use the nodes. endurance_credentials.py runs for longer."""

import subprocess

from expiring import ADMIN, TokenService, UnderLoad, support

from shared.timed import Late, with_margin


class ExpiringTimed(support.TimedProgramTest, UnderLoad):
    @with_margin(1.0)
    def test_no_call_fails_and_no_connection_is_ended(self) -> None:
        if ended := self.check_no_call_fails(6).ended:
            raise Late(f"{ended} connections were ended")


class EndedEarly(support.ProgramTest):
    count = 3
    options = ADMIN

    def test_a_lease_outlives_a_token_that_ends_before_its_refresh(self) -> None:
        service = TokenService(self.cluster.nodes, self.directory)
        self.addCleanup(service.close)
        holder = self.start("--password-command", service.command, "run", self.name, "--", "cat", stdin=subprocess.PIPE)
        self.cluster.held_everywhere(self.name)
        support.eventually(lambda: service.ended > 0, "the node that names no expiry has ended the connection")
        support.eventually(lambda: "name=redlock" in self.cluster.nodes[2].command("CLIENT", "LIST"), "it has connected again")
        self.assertEqual((holder.communicate("", timeout=support.LIMIT), holder.returncode), (("", ""), 0))


if __name__ == "__main__":
    support.main()
