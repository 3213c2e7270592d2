"""Servers, clients and other code that the tests, chaos runs, benchmarks and examples share."""
