"""The stages of `make test`, their order, and the files that each depends on."""

from collections.abc import Iterable
from dataclasses import dataclass
from fnmatch import fnmatchcase


@dataclass(frozen=True)
class Stage:
    # A target of the Makefile.
    name: str
    # The kinds of files, of KINDS, that can change its result.
    inputs: tuple[str, ...] = ()
    # The stages that must have passed before it.
    needs: tuple[str, ...] = ("setup",)
    # Above 0, it gives way to other stages, as with `nice`. Only a stage without time-outs can.
    niceness: int = 0


# The kinds of files. The first match counts, and `*` also matches `/`. A file without a kind affects every stage.
KINDS = {
    # Tests run the examples of these pages.
    "walkthroughs": ["README.md", "CHANGELOG.md", "docs/start.md", "docs/api/*", "docs/operations/*"],
    "pages": ["*.md", "docs/*"],
    "rust-tests": ["*_tests.rs", "*/tests/*.rs", "tools/fuzz/*.rs"],
    "simulation": ["tools/sim/src/*", "tools/sim/planted-bugs/*", "tools/sim/kept-seeds.txt"],
    "programs": ["*.rs", "persistence/migrations/*", "web/dist/*", "shop/*"],
    "currencies": ["web/src/money.mjs"],
    "web": ["web/*"],
    "typescript": ["sdk/typescript/*"],
    "python": ["sdk/python/*"],
    "java": ["sdk/java/*"],
    "openapi": ["node/tests/openapi/*"],
    "stripe-library": ["tools/stripe-sim/tests/*"],
    "website": ["benches/website/*"],
    "packages": ["packaging/*"],
    "manifests": ["k8s/*"],
}
ANY = tuple(KINDS)
RUST = ("programs", "rust-tests", "simulation")
WEB = ("web", "currencies", "typescript")
SCRIPTS = (*WEB, "python", "java", "openapi", "stripe-library", "website", "packages", "manifests")
BUILT = ("setup", "programs")

# The lanes run beside each other, and the stages of a lane in order.
LANES = [
    # The builds. That of the tests uses the CPU time that other stages leave while they wait.
    [
        Stage("programs", needs=()),
        Stage("build-rust-tests", needs=("programs",), niceness=10),
    ],
    # Stages that install system packages, write or read generated JavaScript, or start clusters.
    [
        Stage("setup", needs=()),
        Stage("check-javascript", SCRIPTS),
        Stage("check-web", ("programs", *WEB)),
        Stage("test-sdk-typescript", ("programs", "typescript", "walkthroughs"), BUILT),
        Stage("test-website", ("programs", "website"), BUILT),
        Stage("test-web", ("programs", *WEB, "walkthroughs"), (*BUILT, "check-web")),
        Stage("test-rust", (*RUST, "currencies", "manifests", "walkthroughs"), (*BUILT, "build-rust-tests")),
    ],
    # Stages that keep one core busy at most. They may write the generated Python.
    [
        Stage("check-format", ANY),
        Stage("check-python", SCRIPTS),
        Stage("check-shell", SCRIPTS),
        Stage("check-proto"),
        Stage("check-breaking"),
        Stage("check-makefile"),
        Stage("check-crates"),
        Stage("check-pages", ANY),
        Stage("check-venues"),
        Stage("check-manifests", ("programs", "manifests", "walkthroughs")),
        Stage("check-planted-bugs", ("programs", "simulation")),
        Stage("test-scripts"),
        Stage("test-sdk-python", ("programs", "python", "walkthroughs"), BUILT),
        Stage("test-java", ("programs", "java", "walkthroughs"), BUILT),
        Stage("test-openapi", ("programs", "openapi"), BUILT),
        Stage("test-stripe-sim", ("programs", "stripe-library"), BUILT),
        Stage("test-packages", ("programs", "packages", "walkthroughs"), BUILT),
        # It fills every idle core, also while the last crate of the tests is built.
        Stage("test-simulation", ("programs", "simulation"), ("programs",), niceness=19),
    ],
]


def find_kind(path: str) -> str | None:
    return next((kind for kind, patterns in KINDS.items() if any(fnmatchcase(path, one) for one in patterns)), None)


def select_lanes(changed: Iterable[str]) -> list[list[Stage]]:
    """The lanes with only the stages that these files can affect, and the stages that those need."""
    kinds = set(map(find_kind, changed))
    if None in kinds:
        return LANES
    affected = [stage for lane in LANES for stage in lane if kinds.intersection(stage.inputs)]
    names = {name for stage in affected for name in (stage.name, *stage.needs)}
    return [[stage for stage in lane if stage.name in names] for lane in LANES]
