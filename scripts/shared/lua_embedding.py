"""Runs cmake/EmbedLua.cmake on a copy of the sources."""

from pathlib import Path

# Each directory of src that has scripts: the file that is generated from them, and the source that includes it.
DIRECTORIES = {
    "lock/redis/scripts": ("lock/redis/scripts.inc", "lock/redis/scripts.cpp"),
    "admin/access": ("admin/access/scripts.inc", "admin/access/take_over.cpp"),
    "storage/redis/scripts": ("storage/redis/scripts.inc", "storage/redis/value_codec.cpp"),
}


def embed_command(copy: Path, directory: str, **variables: Path) -> list[str]:
    """`copy` has a directory src. The command must run in the root of the repository."""
    settings = {"ROOT": copy / "src", "DIRECTORY": directory, **variables}
    return ["cmake", *(f"-D{name}={value}" for name, value in settings.items()), "-P", "cmake/EmbedLua.cmake"]
