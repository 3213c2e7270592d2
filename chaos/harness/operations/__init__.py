"""Misconfigured clients and nodes, and an operator who follows the runbook."""
