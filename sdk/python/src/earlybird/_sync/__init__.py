"""Blocking IO. The rules that it shares with `_async` are in the parent package."""
