"""The stages of `make test`. scripts/run-suite.py runs them."""
