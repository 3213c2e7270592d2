"""Credentials that expire every 5 s, for two minutes under load."""

from expiring import UnderLoad, support


class Endurance(UnderLoad):
    patient = False

    def test_no_call_fails_and_no_connection_is_ended(self) -> None:
        self.assertEqual(self.check_no_call_fails(120).ended, 0)


if __name__ == "__main__":
    support.main()
