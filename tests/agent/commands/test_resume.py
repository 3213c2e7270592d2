"""REDLOCK.REQUEST with RESUME. tests/agent/keeper/locks/resume_test.cpp covers its timing."""

import hashlib
from typing import Any

import support
from agent_client import AgentTest, Client, Refusal, take


class Resume(AgentTest):
    def outcome(self, client: Client, ticket: str, *options: str) -> Any:
        def decided() -> Any:
            reply = client.ask("REDLOCK.REQUEST", self.name, "id", "25000", "RESUME", ticket, *options)
            return None if reply in (["waiting"], ["resuming"]) else reply

        return support.eventually(decided, "the request is decided")

    def test_every_kind_of_lock_outlives_its_agents_with_the_same_tokens(self) -> None:
        rival = self.connect(self.agent()[1])
        for options in (["FENCE"], ["SHARED"], ["PERMITS", "2"], ["FENCE", "AND", "second"]):
            self.name += "+"
            agent, port = self.agent()
            state, token, fence, _, ticket = self.outcome(self.connect(port), "", *options)
            self.assertEqual(state, "held")
            for stop in ("terminate", "kill"):
                getattr(agent, stop)()
                agent.wait()
                self.assertIsNone(take(rival, self.name))
                agent, port = self.agent()
                resumed = self.outcome(self.connect(port), ticket, *options)
                self.assertEqual(resumed[:3] + resumed[4:], ["held", token, fence, ticket])
            self.assertEqual(self.connect(port).ask("REDLOCK.CANCEL", self.name, "id"), 1)
            self.assert_free(self.name)
            self.assert_free("second")
            self.assertEqual(self.outcome(rival, ticket, *options), ["lost"])

    def test_a_ticket_fits_only_its_own_request(self) -> None:
        first, second = self.two_agents()
        ticket = self.outcome(first, "", "SHARED")[4]
        for name, identity, text, *options in (
            (self.name, "id", ticket),
            (self.name, "other", ticket, "SHARED"),
            ("other", "id", ticket, "SHARED"),
            (self.name, "id", "9" + ticket, "SHARED"),
            (self.name, "id", ticket[:-1], "SHARED"),
            (self.name, "id", "nonsense", "SHARED"),
        ):
            self.assert_mentions(second.ask("REDLOCK.REQUEST", name, identity, "25000", "RESUME", text, *options).text, "RESUME")
        self.assertIsInstance(second.ask("REDLOCK.ACQUIRE", "other", "25000", "RESUME", ""), Refusal)

    def test_the_format_of_a_ticket_stays_readable_by_other_versions(self) -> None:
        _, token, fence, _, ticket = self.outcome(self.connect(self.agent()[1]), "", "FENCE")
        covered = f"{fence}.{token}.0.{b'id'.hex()}.{self.name.encode().hex()}"
        self.assertEqual(ticket, f"{fence}.{token}.{hashlib.sha256(covered.encode()).hexdigest()[:16]}")


if __name__ == "__main__":
    support.main()
