"""Asks git which files have changed."""

import subprocess
from pathlib import Path


def list_changed(checkout: Path, since: str | None) -> list[str]:
    """The files that differ from a commit. Without one, the uncommitted files, or else those of the last commit."""

    def ask_git(*arguments: str) -> list[str]:
        output = subprocess.run(["git", *arguments], cwd=checkout, stdout=subprocess.PIPE, text=True, check=True)
        return output.stdout.split("\0")[:-1]

    def compare(commit: str) -> list[str]:
        # A moved file affects the stages of both its places.
        return ask_git("diff", "--name-only", "--no-renames", "-z", commit, "--")

    changed = compare(since or "HEAD") + ask_git("ls-files", "--others", "--exclude-standard", "-z")
    return changed if changed or since else compare("HEAD~")
