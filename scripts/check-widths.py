#!/usr/bin/env python3
"""Fails on a new line of code over 120 columns."""

import sys

from checks.widths import check_widths

if __name__ == "__main__":
    sys.exit(0 if check_widths() else 1)
