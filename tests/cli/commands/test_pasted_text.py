"""Command lines whose dashes and quotes were replaced by a wiki or a chat program."""

from support import ProgramTest, main

EM, EN, MINUS = "\u2014", "\u2013", "\u2212"


class PastedText(ProgramTest):
    count = 1

    def test_an_option_with_a_typographic_dash_is_an_error(self) -> None:
        for arguments, meant in (
            (["run", f"{EM}try", "job", "--", "true"], "--try"),
            (["run", "job", f"{EN}{EN}wait", "5s", "--", "true"], "--wait"),
            (["run", f"-{EN}ttl=5s", "job", "--", "true"], "--ttl"),
            (["run", f"{MINUS}q", "job", "--", "true"], "-q"),
            (["run", f"{EN}vv", "job", "--", "true"], "-vv"),
            (["run", "job", EM, "true"], "--"),
            (["run", "job", EM, "git", "checkout", "--", "true"], "--"),
            (["acquire", f"{EM}try", "job"], "--try"),
            (["inspect", f"{EM}held", "job"], "--held"),
            (["break", "--yes", f"{EM}dry-run", "job"], "--dry-run"),
            (["list", f"{EM}json"], "--json"),
            ([f"{EM}help"], "--help"),
        ):
            with self.subTest(arguments=arguments):
                error = self.expect(self.redlock(*arguments), 64, "dash").stderr
                self.assertEqual(error.split()[-1], meant)

    def test_other_uses_of_such_a_dash_still_work(self) -> None:
        for arguments in (
            ["run", f"{EM}job", "--", "true"],
            ["run", EM, "--", "true"],
            ["run", f"a{EM}try", "b", "--", "echo", f"{EM}try"],
            ["run", "--note", f"{EM}try", "job", "--", "true"],
            ["inspect", "--", f"{EM}held"],
            ["inspect", f"{EM}try"],
        ):
            with self.subTest(arguments=arguments):
                self.assertEqual(self.expect(self.redlock(*arguments), 0).stderr, "")

    def test_a_doubtful_further_name_gets_a_warning(self) -> None:
        self.expect(self.redlock("run", f"{EM}tyr", "job", "--", "true"), 0, f"{EM}tyr", "lock name")
        self.expect(self.redlock("run", "--note", "\u201cnightly", "backup\u201d", "job", "--", "true"), 0, "backup\u201d")


if __name__ == "__main__":
    main()
