"""A name server for tests and chaos runs, whose names can hang, fail and change their addresses."""

import ipaddress
import socket
import struct
import threading
from pathlib import Path

A, AAAA = 1, 28
HANG, FAIL = "hang", "fail"


class NameServer:
    """Serves port 53 of an address of the loopback interface. It never asks another server."""

    def __init__(self, address: str) -> None:
        self.address = address
        self.asked: dict[str, int] = {}  # how many questions there were for each name
        self._zone: dict[str, str] = {}
        self._held: list[tuple[bytes, tuple[str, int]]] = []
        self._lock = threading.Lock()
        self._socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self._socket.bind((address, 53))
        threading.Thread(target=self._serve, daemon=True).start()

    def set(self, name: str, answer: str) -> None:
        """`answer` is IP addresses with spaces between them, HANG or FAIL. Questions that hung get the new answer."""
        with self._lock:
            self._zone[name] = answer
            held, self._held = self._held, []
            for question, peer in held:
                self._answer(question, peer)

    def settings(self, directory: Path, search: str = "") -> dict[str, Path]:
        """Writes the files that make programs use this server. Returns over which file each must be mounted."""
        texts = {
            "/etc/resolv.conf": f"nameserver {self.address}\n" + (f"search {search}\n" if search else ""),
            "/etc/nsswitch.conf": "passwd: files\ngroup: files\nhosts: files dns\n",
        }
        files = {place: directory / Path(place).name for place in texts}
        for place, file in files.items():
            file.write_text(texts[place], encoding="ascii")
        return files

    @staticmethod
    def _read(question: bytes) -> tuple[str, int, int]:
        """Returns the name, the kind of address, and where the question ends."""
        labels, at = [], 12
        while size := question[at]:
            labels.append(question[at + 1 : at + 1 + size].decode())
            at += size + 1
        return ".".join(labels), struct.unpack_from("!H", question, at + 1)[0], at + 5

    def _serve(self) -> None:
        while True:
            question, peer = self._socket.recvfrom(512)
            with self._lock:
                name = self._read(question)[0]
                self.asked[name] = self.asked.get(name, 0) + 1
                self._answer(question, peer)

    def _answer(self, question: bytes, peer: tuple[str, int]) -> None:
        name, kind, end = self._read(question)
        answer = self._zone.get(name)
        if answer == HANG:
            self._held.append((question, peer))
            return
        code = 3 if answer is None else 2 if answer == FAIL else 0  # no such name; server failure
        records = [
            struct.pack("!HHHIH", 0xC00C, kind, 1, 1, len(address.packed)) + address.packed
            for address in map(ipaddress.ip_address, answer.split() if answer and code == 0 else [])
            if kind == (A if address.version == 4 else AAAA)
        ]
        head = question[:2] + struct.pack("!HHHHH", 0x8180 | code, 1, len(records), 0, 0)
        self._socket.sendto(head + question[12:end] + b"".join(records), peer)
