"""The checks of the languages other than Rust. scripts/check-sources.py runs them."""
