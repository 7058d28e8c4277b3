"""Starts real servers and nodes for the Python checks. See README.md."""
