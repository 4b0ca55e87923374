"""IO with asyncio. The rules that it shares with `_sync` are in the parent package."""
