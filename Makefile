# What people and CI run. `make` alone lists the targets.

SHELL := /usr/bin/env bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := help
MAKEFLAGS += --no-builtin-rules

CARGO ?= cargo
# Without -B, Python would leave its caches among the sources.
PYTHON ?= python3 -B
# Where cargo builds.
TARGET = $${CARGO_TARGET_DIR:-$(CURDIR)/target}

.PHONY: help
help: ## List the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  %-18s %s\n", $$1, $$2 }' $(firstword $(MAKEFILE_LIST))

.PHONY: setup
setup: ## Install the servers, browser, languages, fonts and linters that tests need beside Rust, if they are missing
	@scripts/ensure-postgres.sh >/dev/null
	@scripts/ensure-pgbouncer.sh
	@scripts/ensure-python.sh
	@scripts/ensure-kafka.sh
	@scripts/ensure-mail-tools.sh
	@scripts/ensure-node.sh >/dev/null
	@scripts/ensure-chromium.sh >/dev/null
	@scripts/ensure-faketime.sh
	@scripts/ensure-iproute.sh
	@for program in caddy nginx openssl; do scripts/ensure-program.sh $$program; done
	@scripts/ensure-linters.sh >/dev/null
	@scripts/ensure-java.sh >/dev/null
	@if command -v apt-get >/dev/null; then scripts/ensure-dpkg.sh; fi

.PHONY: release
release: ## Build the programs for production in target/dist/, each with its debug information in a file beside it
	$(CARGO) build --locked --profile dist -p earlybird -p earlybird-shop -p earlybirdctl
	@scripts/split-debug-info.sh target/dist/earlybird target/dist/earlybird-shop target/dist/earlybirdctl
	@ls -lh target/dist/earlybird target/dist/earlybird-shop target/dist/earlybirdctl target/dist/*.debug

ALL_PROGRAMS = earlybird earlybird-shop earlybirdctl rush stripe-sim toss-sim
PREFIX ?= $(or $(CARGO_HOME),$(HOME)/.cargo)

# `cargo install` resolves features for each program alone, and so compiles a third of the libraries several times.
.PHONY: install
install: ## Build the six programs for release, and copy them into ~/.cargo/bin; PREFIX=/usr/local chooses another place
	mkdir -p "$(PREFIX)/bin"
	$(CARGO) build --locked --release $(addprefix -p ,$(ALL_PROGRAMS))
	install $(addprefix "$(TARGET)"/release/,$(ALL_PROGRAMS)) "$(PREFIX)/bin"

# The cargo profile of the packaged programs: make dist PROFILE=release
PROFILE = dist

.PHONY: dist
dist: sdk-typescript sdk-python seat-map-package ## Build the tarball, the Debian package, the npm tarballs and the wheel in target/packages/
	@scripts/ensure-dpkg.sh
	$(CARGO) build --locked --profile $(PROFILE) $(addprefix -p ,$(ALL_PROGRAMS))
	packaging/pack.sh "$(TARGET)/$(if $(filter dev test,$(PROFILE)),debug,$(PROFILE))" "$(TARGET)/packages"

.PHONY: image
image: dist ## Build the container image from the tarball with buildah; BASE=debian:trixie-slim chooses another base
	BASE="$(BASE)" packaging/image.sh "$(TARGET)/packages/earlybird-$$($(CARGO) pkgid -p earlybird | sed 's/.*@//')-linux-$$(uname -m).tar.gz"

# Cargo gives a library the features that the selected packages ask for. With one selection, the targets below share their libraries.
QUICK = --locked --profile quick -p earlybird -p earlybird-mail -p earlybird-shop -p earlybirdctl -p local-shop -p rush -p stripe-sim -p toss-sim
# The demo sends no mail, so its server is built without the feature `mail`.
DEMO = $(QUICK) --no-default-features --bin earlybird --bin rush

.PHONY: demo
demo: ## Sell out a 10,000-seat arena on this machine; the report is in target/demo/. ROOM=1 shows the waiting room instead
	$(CARGO) build $(DEMO)
	"$(TARGET)/quick/rush" demo --dir target/demo $(if $(ROOM),--room)

# Not for the demo: to prepare for changes makes a first build longer by half a minute.
.PHONY: quick
quick: ## Build target/quick/earlybird to try a change out: half a minute, from the second time on
	CARGO_INCREMENTAL=1 CARGO_PROFILE_QUICK_CODEGEN_UNITS=256 $(CARGO) build $(QUICK) --bin earlybird

.PHONY: own-shop
own-shop: ## Serve the shop before a node of your own: make own-shop NODE=http://127.0.0.1:50051 BROWSERS=http://127.0.0.1:8080
	$(CARGO) build $(QUICK) --bin earlybird-shop
	exec "$(TARGET)/quick/earlybird-shop" $(if $(TOSS_CLIENT_KEY)$(STRIPE_KEY),,--simulate-payments)

# PLAN is a seating plan of your own, and ORIGIN a page that may call the node: make shop PLAN=my-hall.json ORIGIN=http://localhost:5173
.PHONY: shop
shop: ## Open a shop on this machine, with concerts and a play to sell and payments that are simulated; STRIPE=1 simulates Stripe
	$(CARGO) build $(QUICK) --bin earlybird --bin earlybirdctl --bin local-shop --bin toss-sim $(if $(STRIPE),--bin stripe-sim)
	PROGRAMS="$(TARGET)/quick" exec "$(TARGET)/quick/local-shop" $${PLAN:+"$$PLAN"}

.PHONY: clean-demo
clean-demo: ## Remove what the demo left
	rm -rf target/demo

# All benchmarks select the same packages, so that they share one build. With the variable CARGO, side-by-side would build the server alone.
BENCHMARKS = --locked --release -p earlybird -p earlybird-benches -p earlybird-shop -p earlybirdctl -p rush -p stripe-sim -p toss-sim
SIDE_BY_SIDE = env -u CARGO "$(TARGET)/release/side-by-side"

# ONLY picks benchmarks, OLD=4b5b7f38 adds that release, and RECORD=1 updates the page.
.PHONY: bench
bench: ## Measure earlybird beside PostgreSQL and Valkey (installed if missing)
	$(if $(OLD),[[ -e $(OLD_WORKTREE) ]] || git worktree add --force --detach $(OLD_WORKTREE) $(OLD))
	$(if $(OLD),cd $(OLD_WORKTREE) && $(CARGO) build --locked --release --target-dir target -p earlybird -p earlybird-benches --bin earlybird --bin side-by-side)
	$(CARGO) build $(BENCHMARKS) --bin earlybird --bin side-by-side --bin counted-node --bin toss-sim
	$(CARGO) build --locked --release -p earlybird-engine --example memory
	PATH="$$(scripts/ensure-node.sh):$$PATH"; cd sdk/typescript && npm ci --silent && npm run --silent build
	@scripts/ensure-program.sh wrk
	redis=$$(scripts/ensure-redis.sh) && postgres=$$(scripts/ensure-postgres.sh) && node=$$(scripts/ensure-node.sh) && \
	PATH="$$node:$$PATH:$$redis:$$postgres" $(SIDE_BY_SIDE) \
	$(addprefix --only ,$(ONLY)) $(if $(OLD),--old $(OLD_WORKTREE)/target/release/earlybird) $(if $(RECORD),--page docs/reference/benchmarks.md)

.PHONY: website-programs
website-programs:
	$(if $(OLD),[[ -e $(OLD_WORKTREE) ]] || git worktree add --force --detach $(OLD_WORKTREE) $(OLD))
	$(if $(OLD),cd $(OLD_WORKTREE) && $(CARGO) build --locked --release --target-dir target -p earlybird -p earlybird-shop -p earlybirdctl)
	$(CARGO) build $(BENCHMARKS) $(addprefix --bin ,$(ALL_PROGRAMS) temp-postgres)

# ONLY="buyers orders" picks runs, OLD=4b5b7f38 adds that release, and PROXY=caddy uses Caddy.
.PHONY: bench-shop
bench-shop: website-programs ## Play on-sales through nginx, shop and node
	@scripts/ensure-python.sh
	@scripts/ensure-mail-tools.sh
	@for program in caddy nginx openssl wrk; do scripts/ensure-program.sh $$program; done
	postgres=$$(scripts/ensure-postgres.sh) && PATH="$$PATH:$$postgres" $(PYTHON) benches/website/bench_shop.py "$(TARGET)/release" \
	$(addprefix --only ,$(ONLY)) $(addprefix --proxy ,$(PROXY)) $(if $(OLD),--old $(OLD_WORKTREE)/target/release)

# ONLY=sqlite picks a store, and OLD=4b5b7f38 upgrades from that release.
.PHONY: bench-history
bench-history: website-programs ## Measure everyday reads after one year and after ten
	@scripts/ensure-python.sh
	postgres=$$(scripts/ensure-postgres.sh) && PATH="$$PATH:$$postgres" $(PYTHON) benches/website/bench_history.py "$(TARGET)/release" \
	$(addprefix --only ,$(ONLY)) $(if $(OLD),--old $(OLD_WORKTREE)/target/release)

# OLD=4b5b7f38 adds that release.
.PHONY: bench-runs
bench-runs: website-programs ## Measure the CPU time to create, edit and list a run of 100 and of 1,000 dates
	@scripts/ensure-python.sh
	$(PYTHON) benches/website/bench_runs.py "$(TARGET)/release" $(if $(OLD),--old $(OLD_WORKTREE)/target/release)

.PHONY: bench-instructions
bench-instructions: ## Count the instructions of a rejected hold, and of a hold and its release; they repeat, unlike times
	@scripts/ensure-program.sh valgrind
	$(CARGO) build $(BENCHMARKS) --bin earlybird --bin side-by-side
	postgres=$$(scripts/ensure-postgres.sh) && PATH="$$PATH:$$postgres" $(SIDE_BY_SIDE) instructions

# Tests start over a thousand short-lived nodes, and the kernel would clear huge pages for each.
test-%: export MIMALLOC_ALLOW_THP = 0

# The stages and their order are in scripts/suite/stages.py.
.PHONY: test
test: ## Everything that must pass before a change lands; it ends with the time of each stage
	@scripts/ensure-python.sh
	@$(PYTHON) scripts/run-suite.py

.PHONY: test-changed
test-changed: ## The stages of `make test` that the uncommitted changes can affect, or else the last commit; SINCE=main names another base
	@$(PYTHON) scripts/run-suite.py --changed $(if $(SINCE),--since "$(SINCE)")

# Programs and tests are built in one way, so that no library is compiled twice. CLIPPY_ARGS is how `cargo clippy` passes `-D warnings`.
LINTING = RUSTC_WORKSPACE_WRAPPER="$(CURDIR)/scripts/rustc-for-tests.sh" CLIPPY_ARGS=-D__CLIPPY_HACKERY__warnings__CLIPPY_HACKERY__
# Select tests by name. With `--test it`, cargo builds a dependency of a macro differently, and so compiles the server again.
CARGO_TEST = env $(LINTING) $(CARGO) test --locked --workspace --profile dev

# The programs that tests start are kept apart, since a plain `cargo test` builds a server without optimisation. A test is built along,
# so that the features of all crates are those of the tests.
.PHONY: programs
programs:
	@command -v clippy-driver >/dev/null || { echo "Clippy is not installed: rustup component add clippy"; exit 1; }
	$(LINTING) $(CARGO) build --locked --workspace --bins --test engine --bench '*'
	mkdir -p "$(TARGET)/programs"; cp -f "$(TARGET)"/debug/{earlybird,earlybird-shop,earlybirdctl,local-shop,rush,simulate,stripe-sim,temp-postgres,toss-sim} "$(TARGET)/programs"

.PHONY: build-rust-tests
build-rust-tests: programs
	$(CARGO_TEST) --no-run

# A PostgreSQL off the PATH is put on it; none at all is for the tests to report.
.PHONY: test-rust
test-rust: build-rust-tests ## All tests of the workspace, and the linter's; ONLY=released:: runs the tests with that text in their name
	postgres=$$(scripts/ensure-postgres.sh --find-only || true); \
	PROGRAMS="$(TARGET)/programs" PATH="$$PATH$${postgres:+:$$postgres}" scripts/in-memory.sh \
	$(if $(ONLY),$(CARGO_TEST) --tests --no-fail-fast -- $(ONLY),scripts/run-tests.sh "$(TARGET)" $(CARGO_TEST))

.PHONY: test-scripts
test-scripts: ## The selection and the order of the stages of `make test`
	PYTHONPATH=scripts $(PYTHON) -m unittest discover --start-directory scripts/tests

.PHONY: test-simulation
test-simulation: ## Whether runs repeat, the kept seeds, and SEEDS=100 seeds, with the program that test-rust has built
	"$(TARGET)/programs/simulate" compare {1..7} {1000001..1000003}
	grep -o '^[0-9]*' tools/sim/kept-seeds.txt | \
	xargs -t -n 1 "$(TARGET)/programs/simulate" search --json --seeds 1 --first
	"$(TARGET)/programs/simulate" search --seeds $(or $(SEEDS),100)

.PHONY: simulate
simulate: ## Run up to seven nodes under simulated faults: SEEDS=1000 tries seeds from FIRST=1 on, and SEED=17 replays one
	$(CARGO) run --locked --profile simulation -p earlybird-sim -- $(if $(SEED),replay $(SEED),search --seeds $(or $(SEEDS),1000) --first $(or $(FIRST),1))

.PHONY: test-web
test-web: ## Seat map, shop, console and demo in a browser, against the programs that test-rust has built
	postgres=$$(scripts/ensure-postgres.sh --find-only || true); \
	PATH="$$(scripts/ensure-node.sh):$$PATH$${postgres:+:$$postgres}"; export CHROMIUM=$$(scripts/ensure-chromium.sh); \
	export PROGRAMS="$(TARGET)/programs"; cd web && ../scripts/in-memory.sh npm test

.PHONY: test-website
test-website: ## Small on-sales through nginx and Caddy, with the programs that test-rust has built
	postgres=$$(scripts/ensure-postgres.sh --find-only || true); PATH="$$PATH$${postgres:+:$$postgres}" PYTHONPATH=benches/website \
	PROGRAMS="$${PROGRAMS:-$(TARGET)/programs}" $(PYTHON) -m unittest discover -v --start-directory benches/website/tests

.PHONY: test-packages
test-packages: ## Pack the programs that test-rust has built, and use both packages outside the checkout
	@scripts/ensure-dpkg.sh
	PROGRAMS="$${PROGRAMS:-$(TARGET)/programs}" scripts/in-memory.sh $(PYTHON) -m unittest discover -v -s packaging/tests

.PHONY: test-image
test-image: programs ## Build the image on a base from debootstrap, run it as its user, and buy a seat (needs root)
	PROGRAMS="$(TARGET)/programs" $(PYTHON) k8s/tests/test_image.py --verbose

.PHONY: sdk-typescript
sdk-typescript: ## Pack the TypeScript SDK into target/packages/
	PATH="$$(scripts/ensure-node.sh):$$PATH"; mkdir -p "$(TARGET)/packages"; packages=$$(cd "$(TARGET)/packages" && pwd); \
	cd sdk/typescript && npm ci --silent && npm pack --silent --pack-destination "$$packages"

.PHONY: test-sdk-typescript
test-sdk-typescript: ## The TypeScript SDK against a real node, with the programs that test-rust has built
	PATH="$$(scripts/ensure-node.sh):$$PATH"; export PROGRAMS="$${PROGRAMS:-$(TARGET)/programs}"; \
	cd sdk/typescript && npm ci --silent && npm run --silent build && ../../scripts/in-memory.sh npm test

.PHONY: sdk-python
sdk-python: ## Build the wheel of the Python SDK in target/packages/
	python=$$(scripts/ensure-sdk-python.sh build); mkdir -p "$(TARGET)/packages"; packages=$$(cd "$(TARGET)/packages" && pwd); \
	rm -f "$$packages"/earlybird-*.whl; cd sdk/python && "$$python" -B -m hatchling build --target wheel --directory "$$packages"

.PHONY: test-sdk-python
test-sdk-python: sdk-python ## The installed wheel of the Python SDK, against the programs that test-rust has built
	PROGRAMS="$${PROGRAMS:-$(TARGET)/programs}" scripts/in-memory.sh sdk/python/tests/run.sh "$(TARGET)"/packages/earlybird-*.whl

.PHONY: test-java
test-java: ## The Java example, against the programs that test-rust has built
	jdk=$$(scripts/ensure-java.sh); PATH="$$jdk:$$PATH" PROGRAMS="$${PROGRAMS:-$(TARGET)/programs}" \
	scripts/in-memory.sh $(PYTHON) -m unittest discover --start-directory sdk/java/tests

# Other or more requests: make test-openapi OPENAPI_SEED=2 OPENAPI_EXAMPLES=200
.PHONY: test-openapi
test-openapi: ## Validate proto/openapi.json, and check a node's answers to random requests against it
	python=$$(scripts/ensure-venv.sh schemathesis node/tests/openapi/requirements.txt); export PROGRAMS="$${PROGRAMS:-$(TARGET)/programs}"; \
	HYPOTHESIS_STORAGE_DIRECTORY=target/hypothesis scripts/in-memory.sh "$$python" -B -m pytest -q -p no:cacheprovider node/tests/openapi

.PHONY: test-postfix
test-postfix: programs ## Mail and `doctor` against Debian's Postfix on loopback (needs root)
	scripts/test-postfix.sh "$(TARGET)/programs"

.PHONY: test-stripe-sim
test-stripe-sim: ## stripe-sim against Stripe's Python library
	python=$$(scripts/ensure-venv.sh stripe-library tools/stripe-sim/tests/requirements.txt); \
	PROGRAMS="$${PROGRAMS:-$(TARGET)/programs}" "$$python" -B -m unittest discover --start-directory tools/stripe-sim/tests

.PHONY: test-stripe
test-stripe: ## The contract suite of the providers against Stripe's sandbox: STRIPE_TEST_KEY=sk_test_... make test-stripe
	@[[ "$${STRIPE_TEST_KEY:-}" == [sr]k_test_* ]] || { echo "Set STRIPE_TEST_KEY to a test key, which begins with sk_test_ or rk_test_. A live key is refused."; exit 1; }
	$(MAKE) programs
	PROGRAMS="$(TARGET)/programs" $(CARGO_TEST) --tests provider_contract::sandbox -- --ignored --test-threads 1

# SOAK_SEEDS are the seeds of chance, each for SOAK_ROUNDS on-sales: make soak SOAK_SEEDS="7 8" SOAK_ROUNDS=3
SOAK_SEEDS ?= 1 2 3 4 5 6 7 8
SOAK_ROUNDS ?= 10

.PHONY: soak
soak: export SOAK = 1
soak: setup programs ## The tests with large crowds, each chaos test with its promised times, and random faults
	$(MAKE) --old-file=programs check-web test-rust test-web test-openapi test-simulation OPENAPI_EXAMPLES=30 SEEDS=300
	postgres=$$(scripts/ensure-postgres.sh --find-only || true); \
	export EARLYBIRD_CHAOS_TIMED=1 PROGRAMS="$(TARGET)/programs" PATH="$$PATH$${postgres:+:$$postgres}"; \
	$(CARGO_TEST) --tests chaos:: -- --test-threads 1; \
	for seed in $(SOAK_SEEDS); do \
		EARLYBIRD_CHAOS_SEED=$$seed EARLYBIRD_CHAOS_ROUNDS=$(SOAK_ROUNDS) \
		$(CARGO_TEST) --tests chaos::cluster::soak::chance -- --nocapture; \
	done

.PHONY: soak-failover
soak-failover: setup programs ## Count false failovers for 30 minutes with all cores and the disk saturated, and restarts of PostgreSQL and PgBouncer
	postgres=$$(scripts/ensure-postgres.sh --find-only || true); \
	PROGRAMS="$(TARGET)/programs" PATH="$$PATH$${postgres:+:$$postgres}" \
	$(CARGO_TEST) --tests witnesses::saturated -- --ignored --nocapture

.PHONY: soak-disk
soak-disk: setup programs ## Run 200 seeded sales on each store while its disk fills up or fails at random moments
	postgres=$$(scripts/ensure-postgres.sh --find-only || true); \
	EARLYBIRD_CHAOS_ROUNDS=200 PROGRAMS="$(TARGET)/programs" PATH="$$PATH$${postgres:+:$$postgres}" \
	scripts/in-memory.sh $(CARGO_TEST) --tests full_disk::random_disk_faults

# BUGS are names of patches in tools/sim/planted-bugs/: make planted-bugs BUGS="read-without-lease" SEEDS=200
.PHONY: planted-bugs
planted-bugs: ## Report how many seeds the simulation needs to find each planted bug, and which checks find it
	@CARGO="$(CARGO)" $(PYTHON) scripts/planted-bugs.py $(if $(SEEDS),--seeds $(SEEDS)) $(BUGS)

.PHONY: mutants
mutants: ## The share of a random sample of mutants that the simulation finds; SAMPLE=3 draws another sample, and SEEDS=300 is the limit
	@CARGO="$(CARGO)" $(PYTHON) scripts/mutants.py $(if $(SAMPLE),--sample $(SAMPLE)) $(if $(SEEDS),--seeds $(SEEDS))

.PHONY: simulate-coverage
simulate-coverage: ## The lines of the engine, the core and the API that SEEDS=1000 seeds of the simulation never execute
	@CARGO="$(CARGO)" $(PYTHON) scripts/simulate-coverage.py $(if $(SEEDS),--seeds $(SEEDS))

.PHONY: check-planted-bugs
check-planted-bugs: ## Whether the patch of every planted bug still applies
	$(PYTHON) scripts/planted-bugs.py --check

# TARGETS are files of tools/fuzz/targets/, each fuzzed for MINUTES: make fuzz TARGETS="cursors seating_plans" MINUTES=1
TARGETS ?=
MINUTES ?= 10

.PHONY: fuzz
fuzz: ## Fuzz the parsers with cargo-fuzz (installed if missing): ten minutes for each target
	scripts/fuzz.sh "$(MINUTES)" $(TARGETS)

# OLD is the commit of an older release. It is built in a worktree of its own, which stays for the next time.
OLD ?=
OLD_WORKTREE = $(CURDIR)/target/releases/$(OLD)

.PHONY: test-upgrade
test-upgrade: setup programs ## Upgrade nodes of an older release during an on-sale: make test-upgrade OLD=4b5b7f38
	@[[ -n "$(OLD)" ]] || { echo "Which release? make test-upgrade OLD=<commit>"; exit 1; }
	[[ -e $(OLD_WORKTREE) ]] || git worktree add --force --detach $(OLD_WORKTREE) $(OLD)
	cd $(OLD_WORKTREE) && $(CARGO) build --locked --target-dir target --bin earlybird
	postgres=$$(scripts/ensure-postgres.sh --find-only || true); \
	EARLYBIRD_OLD_PROGRAM=$(OLD_WORKTREE)/target/debug/earlybird PROGRAMS="$(TARGET)/programs" PATH="$$PATH$${postgres:+:$$postgres}" \
	$(CARGO_TEST) --tests chaos::cluster::upgrades -- --nocapture

.PHONY: check-crates
check-crates: ## Whether deny.toml accepts every crate: bans, licences, sources, known vulnerabilities
	scripts/check-crates.sh

.PHONY: check-sources
check-sources: check-javascript check-python check-shell check-proto check-breaking ## All checks of the languages other than Rust

.PHONY: check-makefile
check-makefile: ## Whether cargo can find the programs that these targets build
	$(PYTHON) scripts/check-makefile.py

.PHONY: check-javascript
check-javascript: ## Biome and tsc on TypeScript and JavaScript
	$(PYTHON) scripts/check-sources.py javascript

.PHONY: check-python
check-python: ## Ruff and mypy on Python
	$(PYTHON) scripts/check-sources.py python

.PHONY: check-shell
check-shell: ## ShellCheck on shell scripts
	$(PYTHON) scripts/check-sources.py shell

.PHONY: check-proto
check-proto: ## buf lint on protocol files
	$(PYTHON) scripts/check-sources.py proto

.PHONY: check-breaking
check-breaking: ## Whether the API is compatible with the last release, in proto/released/
	$(PYTHON) scripts/check-sources.py breaking

.PHONY: released-proto
released-proto: ## Store the API of a release for check-breaking: make released-proto RELEASE=7bf3f11
	@[[ -n "$(RELEASE)" ]] || { echo "Which release? make released-proto RELEASE=<commit>"; exit 1; }
	tools=$$(scripts/ensure-linters.sh); PATH="$$tools:$$PATH"; git archive "$(RELEASE):proto" | \
	buf build --exclude-source-info -o "proto/released/$(RELEASE).binpb" -- "-#format=tar"

.PHONY: check-format
check-format: ## Whether rustfmt would change anything, or a new line of code has over 120 columns
	$(CARGO) fmt --all --check
	$(PYTHON) scripts/check-widths.py

.PHONY: format
format: ## Format all Rust code
	$(CARGO) fmt --all

.PHONY: lint
lint: ## Clippy on everything, warnings denied
	$(CARGO) clippy --locked --workspace --all-targets -- -D warnings

.PHONY: picture
picture: ## Draw the picture of the README again
	$(PYTHON) venues/draw_onsale.py

.PHONY: check-pages
check-pages: ## Whether the files, names, links and headings that the pages name are there, and their picture is as it is drawn
	$(PYTHON) scripts/check-pages.py
	$(PYTHON) scripts/api-reference.py --check
	$(PYTHON) scripts/openapi.py --check
	$(PYTHON) venues/draw_onsale.py --check

.PHONY: measure-map
measure-map: ## Measure how fast the seat map is: 50,000 seats of which 2,000 change each second
	$(CARGO) build $(QUICK) --bin earlybird
	PATH="$$(scripts/ensure-node.sh):$$PATH"; export CHROMIUM=$$(scripts/ensure-chromium.sh); \
	export PROGRAMS="$(TARGET)/quick"; cd web && npm ci --silent && npm run --silent generate && node measure-map.mjs

.PHONY: proto
proto: ## Write the Rust code of the protocol files again: what proto/src/generated/ has
	$(CARGO) run --locked -p earlybird-proto-generator
	$(PYTHON) scripts/api-reference.py
	$(PYTHON) scripts/openapi.py

.PHONY: web
web: ## Build the seat map, the console and the page of the demo again: what web/dist/ has
	PATH="$$(scripts/ensure-node.sh):$$PATH"; cd web && npm ci --silent && npm run --silent build

.PHONY: seat-map-package
seat-map-package: ## Pack the npm package @earlybird/seat-map into target/packages/
	PATH="$$(scripts/ensure-node.sh):$$PATH"; packages=$$(mkdir -p "$(TARGET)/packages" && cd "$(TARGET)/packages" && pwd); \
	cd web && npm ci --silent && npm run --silent generate && node seat-map/pack.mjs "$$packages"

.PHONY: check-web
check-web: ## Whether web/dist/ is what its sources give
	@built=$$(mktemp -d); trap 'rm -r "$$built"' EXIT; tools=$$(scripts/ensure-linters.sh); \
	(cd web && PATH="$$tools:$$PATH" WEB_DIST="$$built" npm run --silent build >/dev/null); \
	diff -qr "$$built" web/dist || { echo "web/dist/ is outdated. Run make web, and commit the result."; exit 1; }

.PHONY: venues
venues: ## Write the example venues again
	$(PYTHON) venues/make_arena.py --plan arena
	$(PYTHON) venues/make_arena.py --plan club
	$(PYTHON) venues/make_arena.py --plan pop-hall
	$(PYTHON) venues/make_arena.py --plan theatre

.PHONY: check-venues
check-venues: ## Whether the example venues are sound and as their script writes them
	$(PYTHON) venues/make_arena.py --check venues/arena.json
	$(PYTHON) venues/make_arena.py --check venues/club.json
	$(PYTHON) venues/make_arena.py --check venues/pop-hall.json
	$(PYTHON) venues/make_arena.py --check venues/theatre.json

.PHONY: check-manifests
check-manifests: ## Whether manifests, alerts and dashboard under k8s/ are valid and fit each other and the program
	$(PYTHON) scripts/check-manifests.py

.PHONY: check-kubernetes
check-kubernetes: programs ## Apply every overlay and example to a real API server, and start a node with each overlay's settings
	PROGRAMS="$(TARGET)/programs" scripts/check-kubernetes.sh
