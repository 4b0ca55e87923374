"""Runs the linters and type checkers. Each check prints its findings and returns whether it passed."""

import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path

from checks.files import ROOT, find_checked, is_test, read_exempt

WEB = Path("web")
SDK_SOURCE = Path("sdk/typescript/src")
PYTHON_SDK = Path("sdk/python")
# One finding of tsc: a line, and the indented lines that explain it.
TSC_FINDING = re.compile(r"^\S.*\n?(?:^ .*\n?)*", re.MULTILINE)
TYPESCRIPT = (".ts", ".tsx")
# The fields that have become `optional` since a release, so that they can have a safe default. Their encoding is the
# same. buf can exempt only whole files.
OPTIONAL_SINCE_RELEASE = [
    ("CreateAccessCodesRequest", "frees_when_unused"),
    ("RefundPolicy", "remaining_seats_must_qualify"),
    ("TicketType", "box_office_only"),
]


def run(*command: str | Path, folder: Path = ROOT) -> bool:
    """Runs a command and returns whether it succeeded."""
    return subprocess.run(command, cwd=folder, check=False).returncode == 0


def check_javascript() -> bool:
    """Biome on source and tests, its formatter on the console, and tsc on source."""
    files = find_checked("javascript")
    linted = not files or run("biome", "lint", "--error-on-warnings", *files)
    # This also builds the SDK, which runs tsc on it with its own strict tsconfig.json.
    if not run("npm", "run", "--silent", "generate", folder=ROOT / WEB):
        return False
    # Exempt files may not form a cycle either.
    acyclic = run("biome", "lint", "--only=suspicious/noImportCycles", WEB)
    formatted = run("biome", "format", WEB / "src/console")
    # tsconfig.json covers all TypeScript in src/, exempt or not, and keeps the API of Node.js out of it.
    browser_typed = run("tsc", "--project", WEB)
    others = [path for path in files if not (path.is_relative_to(WEB / "src") and path.suffix in TYPESCRIPT)]
    sources = [path for path in others if not is_test(path) and not path.is_relative_to(SDK_SOURCE)]
    others_typed = not sources or check_javascript_types(sources)
    return linted and acyclic and formatted and browser_typed and others_typed


def check_javascript_types(files: list[Path]) -> bool:
    """Runs tsc on files. It also checks the files that they import, so findings in exempt files are dropped."""
    with tempfile.TemporaryDirectory() as folder:
        project = Path(folder) / "tsconfig.json"
        settings = {"extends": str(ROOT / WEB / "tsconfig.scripts.json"), "files": [str(ROOT / path) for path in files]}
        project.write_text(json.dumps(settings), encoding="utf-8")
        command = ["tsc", "--pretty", "false", "--project", str(project)]
        result = subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, text=True, check=False)
    findings = TSC_FINDING.findall(result.stdout)
    exempt = tuple(f"{path}(" for path in read_exempt())
    kept = [finding for finding in findings if not finding.startswith(exempt)]
    print("".join(kept), end="", file=sys.stderr)
    return result.returncode == 0 or (bool(findings) and not kept)


def check_python() -> bool:
    """Ruff on source and tests, and mypy on source."""
    files = find_checked("python")
    results = [run("ruff", "check", "--quiet", *files), run("ruff", "format", "--quiet", "--diff", *files)]
    sources = [path for path in files if not is_test(path)]
    results.append(check_python_sdk_types([path for path in sources if path.is_relative_to(PYTHON_SDK)]))
    sources = [path for path in sources if not path.is_relative_to(PYTHON_SDK)]
    # One run per folder, because mypy refuses two scripts with the same name.
    for folder in sorted({path.parent for path in sources}):
        results.append(run("mypy", *(path for path in sources if path.parent == folder)))
    return all(results)


def check_python_sdk_types(files: list[Path]) -> bool:
    """mypy on the SDK and its generated methods, with the libraries of the SDK's build environment."""
    if not files:
        return True
    command = [str(ROOT / "scripts/ensure-sdk-python.sh"), "build"]
    installer = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False)
    python = installer.stdout.strip()
    if installer.returncode != 0 or not run(python, "-B", PYTHON_SDK / "codegen/generate.py"):
        return False
    options = ["--python-executable", python, "--python-version", "3.10", "--cache-dir", "target/mypy-cache/sdk"]
    return run("mypy", *options, *files, *(ROOT / PYTHON_SDK).glob("src/earlybird/generated/*_services.py"))


def check_shell() -> bool:
    """ShellCheck on source and tests."""
    files = find_checked("shell")
    return not files or run("shellcheck", "--external-sources", "--source-path=SCRIPTDIR", *files)


def check_proto() -> bool:
    """`buf lint` on each file. Its imports start at the nearest folder named `proto`, or else at its own folder."""
    results = []
    for path in find_checked("proto"):
        module = next((folder for folder in path.parents if folder.name == "proto"), path.parent)
        command = ["buf", "lint", "--config", str(ROOT / "proto/buf.yaml"), "--path", str(path.relative_to(module))]
        results.append(run(*command, folder=ROOT / module))
    return all(results)


def is_compatible(release: Path) -> bool:
    """Prints each finding of `buf breaking` against a release, except for `OPTIONAL_SINCE_RELEASE`."""
    command = ["buf", "breaking", "proto", "--against", str(release), "--error-format", "json"]
    result = subprocess.run(command, cwd=ROOT, check=False, stdout=subprocess.PIPE, text=True)
    accepted = tuple(
        f'with name "{field}" on message "{message}" changed cardinality from "optional with implicit presence" '
        'to "optional with explicit presence".'
        for message, field in OPTIONAL_SINCE_RELEASE
    )
    findings = [json.loads(line) for line in result.stdout.splitlines()]
    faults = [finding for finding in findings if not finding["message"].endswith(accepted)]
    for fault in faults:
        print(f"{fault.get('path', 'proto')}:{fault.get('start_line', 1)}: {fault['message']}", file=sys.stderr)
    # Without findings, a failure means that buf could not compare the files.
    return not faults and (result.returncode == 0 or bool(findings))


def check_breaking() -> bool:
    """`buf breaking` against the descriptor set of each release."""
    releases = sorted((ROOT / "proto/released").glob("*.binpb"))
    if not releases:
        print("proto/released/ has no descriptor set to compare the API with.", file=sys.stderr)
        return False
    broken = [release for release in releases if not is_compatible(release)]
    for release in broken:
        print(f"The API is not compatible with release {release.stem}: see above.", file=sys.stderr)
    return not broken
