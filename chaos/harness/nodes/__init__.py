"""The nodes of a run: Redis servers and databases, in containers or as plain processes."""
