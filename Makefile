# `make help` lists the targets. Those that few people need are in Tools/Validation/targets.mk and Tools/Packaging/targets.mk.

SWIFT ?= swift
TOOL  = .build/release/splitbrain
# The compiler is up to a tenth faster if glibc's allocator asks for huge pages.
BUILD = GLIBC_TUNABLES=glibc.malloc.hugetlb=1 bash Tools/swift-build.sh $(SWIFT) build

# Package.swift describes the variables that begin with SPLITBRAIN_.
export SPLITBRAIN_TUNED_BUILD = 1
# A fresh checkout compiles whole modules, which is quicker. From its first edit on, a build compiles only the affected files.
EDITED := $(shell git diff --quiet HEAD -- Sources Tests 2>/dev/null; [ $$? != 1 ] || { mkdir -p .build; touch .build/edited; }; ls .build/edited 2>/dev/null)
export SPLITBRAIN_WHOLE_MODULE = $(if $(EDITED),0,1)

# The build of `make demo` and `make test` has no optimization, debug information or index.
DEBUG = --disable-index-store -Xswiftc -gnone
DEBUG_TESTS = SPLITBRAIN_TESTS="$(ONLY)" SPLITBRAIN_TEST_INDEX="$$($(SWIFT) build --show-bin-path)/index/store"
# The tests use the internal declarations of the optimized modules too. Line tables would add 7 % to the time of this build.
# -Osize would save little build time, and would slow sweeps and checks.
RELEASE = -c release -Xswiftc -enable-testing -Xswiftc -gnone -j $(BUILD_JOBS)
# One more than there are cores, so that small modules do not hold up those on which all others depend.
BUILD_JOBS := $(shell expr $$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN) + 1)

# What is formatted.
SWIFT_FILES = Sources Tests Plugins Package.swift Benchmarks/Sources Benchmarks/Package.swift Tools/Fuzzing/Sources \
  Tools/Fuzzing/Package.swift Tools/Mutation/Sources Tools/Mutation/Runtime Tools/Mutation/Package.swift \
  Examples/Sources Examples/Tests Examples/Package.swift Examples/Adoption/Package.swift Examples/Adoption/Sources Examples/Adoption/Tests

.PHONY: test-slurm reference examples build-examples pages static install demo test tests twins invariance swarm mutants fuzz bench lint format check build sqlite clean

demo: debug-tool
	.build/debug/splitbrain run balance
	@echo "Next: .build/debug/splitbrain play opens this scenario in a browser."

.PHONY: debug-tool
debug-tool: sqlite
	$(BUILD) $(DEBUG) --product splitbrain

build: sqlite
	$(BUILD) $(RELEASE) --product splitbrain

# Of each public declaration, by DocC, which is part of Swift; a warning is an error.
DOCC ?= $(dir $(realpath $(shell command -v $(SWIFT))))docc
SYMBOLS = .build/symbols
MODULES = Support Histories Checking Importing Simulation Storage Replication Traffic Workloads ScenarioFile Recordings Running \
  Analysis Experiments Auditing Scenarios Reports Splitbrain SplitbrainTesting SplitbrainCommand
# From the modules of the tests' build: `swift package dump-symbol-graph` would make another.
reference: debug-tests
	rm -rf $(SYMBOLS) && mkdir $(SYMBOLS)
	target=$$($(SWIFT) -print-target-info | sed -n 's/.*"triple": "\(.*\)".*/\1/p' | head -n 1); \
	for module in $(MODULES); do \
	  $(dir $(DOCC))swift-symbolgraph-extract -module-name $$module -target $$target -skip-synthesized-members \
	    -I .build/debug/Modules -I Sources/Testbed/CSQLite -I Sources/Checker/CZlib -I .build/checkouts/Yams/Sources/CYaml/include \
	    -I .build/checkouts/FlyingFox/CSystemLinux/include \
	    -output-dir $(SYMBOLS) || exit 1; done
	$(DOCC) convert --warnings-as-errors \
	  --additional-symbol-graph-dir $(SYMBOLS) --output-path .build/reference \
	  --fallback-display-name Splitbrain --fallback-bundle-identifier splitbrain --transform-for-static-hosting

# The Python packages of the tests of pages, of packages and of `splitbrain-live exec`.
PYTHON = .build/python/bin/python
.PHONY: test-tools
test-tools: .build/python/installed.txt
.build/python/installed.txt: Tests/requirements.txt
	python3 -c 'import ensurepip' 2>/dev/null || .ci/apt-install python3-venv
	python3 -m venv $(@D)
	$(PYTHON) -m pip install -q --disable-pip-version-check -r $<
	cp $< $@

# These test targets run the tool. They depend on its module, so that it is compiled beside the tests and then only linked.
TOOL_TESTS = Scenarios Command
.PHONY: debug-tests
debug-tests: sqlite
	$(DEBUG_TESTS) $(BUILD) $(DEBUG) --product splitbrainPackageTests
	$(if $(filter $(TOOL_TESTS),$(or $(ONLY),Scenarios)),$(DEBUG_TESTS) $(BUILD) $(DEBUG) --product splitbrain)

# On macOS the tests are a bundle, which only `swift test` can run.
test: debug-tests
ifeq ($(shell uname),Darwin)
	$(DEBUG_TESTS) $(SWIFT) test $(DEBUG) --skip-build --quiet $(if $(FILTER),--filter '$(FILTER)')
else
	@$(if $(ONLY)$(FILTER),:,sh Tests/skipped.sh quick)
	@sh Tests/run.sh .build/debug/splitbrainPackageTests.xctest '$(FILTER)'
endif

TESTBED = $(DEBUG) --scratch-path .build-testbed --disable-build-manifest-caching
TESTBED_TESTS = Histories Checking Importing Simulation Storage Replication Traffic Workloads ScenarioFile Running Metrics \
  Experiments Reports
.PHONY: test-testbed
test-testbed: sqlite
	SPLITBRAIN_TESTS="$(or $(ONLY),$(TESTBED_TESTS))" \
	  SPLITBRAIN_TEST_INDEX="$$($(SWIFT) build --scratch-path .build-testbed --show-bin-path)/index/store" \
	  $(BUILD) $(TESTBED) --disable-default-traits --product splitbrainPackageTests
	@sh Tests/run.sh .build-testbed/debug/splitbrainPackageTests.xctest '$(FILTER)'
	$(if $(ONLY)$(FILTER),,SPLITBRAIN_WITHOUT_SQL=1 $(BUILD) $(TESTBED) --package-path Examples && .build-testbed/debug/viewstamped list scenarios >/dev/null)

FULL_TESTS = .build/release/tests --testing-library swift-testing
test-optimized docs: export SPLITBRAIN_SLOW_TESTS = 1
test-all twins invariance swarm mutants: export SPLITBRAIN_SAMPLES = full
.PHONY: test-optimized test-all docs
test-optimized test-all: tests
	@python3 -B Tests/runners.py -q
	@sh Tests/skipped.sh optimized
	@sh Tests/run.sh .build/release/tests '$(FILTER)'

# The transcripts come first, because the README's rates are taken from one.
docs: tests live
	@REWRITE_DOCS=1 sh Tests/run.sh .build/release/tests '\.TranscriptTests/'
	@REWRITE_DOCS=1 sh Tests/run.sh .build/release/tests '\.ReferenceTests/'

tests: debug-tests build
	SWIFT=$(SWIFT) sh Tests/link-optimized.sh splitbrainPackageTests .build/release/tests

lint:
	$(SWIFT) format lint --strict --recursive $(SWIFT_FILES)
	.ci/lint-scripts

format:
	$(SWIFT) format --in-place --recursive $(SWIFT_FILES)

# Two builds, since both must make the same runs. NODES may list some classes of Tests/Nodes/main.py.
SEEDS ?= 4
check: build examples
	sh Tests/scenarios.sh $(TOOL) .build/debug/viewstamped $(SEEDS)
	@command -v node >/dev/null || .ci/apt-install nodejs || true
	python3 -B Tests/Nodes/main.py $(TOOL) $(NODES)

# The examples use the library's debug build. SwiftPM must not take one package's build plan for the other's.
EXAMPLES = $(DEBUG) --package-path Examples --scratch-path .build --disable-build-manifest-caching
# They run ten times as fast when they are linked with the optimized library.
examples: build build-examples
	for product in viewstamped compare-designs examplesPackageTests; do \
	  SWIFT=$(SWIFT) sh Tests/link-optimized.sh $$product .build/release/$$product || exit 1; done
	.build/release/examplesPackageTests --testing-library swift-testing

build-examples: sqlite
	SPLITBRAIN_TEST_INDEX="$$($(SWIFT) build --show-bin-path)/index/store" $(BUILD) $(EXAMPLES) --build-tests
	rm -f .build/debug.yaml

# It is built as a user would build it, without this file's variables.
.PHONY: test-adoption
test-adoption: sqlite
	env -u SPLITBRAIN_TUNED_BUILD -u SPLITBRAIN_WHOLE_MODULE $(SWIFT) test --package-path Examples/Adoption

.PHONY: browser
browser:
	@command -v chromedriver >/dev/null || .ci/apt-install chromium chromium-driver fonts-dejavu-core || true

pages: build browser test-tools
	@if command -v chromedriver >/dev/null; then $(PYTHON) Tests/pages.py $(TOOL) .build/pages; \
	else .ci/skip "the HTML pages" "install Debian's chromium and chromium-driver"; fi

.PHONY: pictures standard-benchmarks
standard-benchmarks: build
	python3 -B docs/standard_benchmarks.py $(TOOL)

pictures: build
	sh docs/pictures.sh $(TOOL)

# The two C libraries are all that is not a Swift package. Install them if we may, or say how.
sqlite:
	@pkg-config --exists sqlite3 zlib 2>/dev/null || [ "$$(uname)" = Darwin ] || .ci/apt-install libsqlite3-dev zlib1g-dev pkg-config

.PHONY: live debug-live linked-live test-live
live: sqlite
	$(BUILD) $(RELEASE) --product splitbrain-live

debug-live: sqlite
	$(DEBUG_TESTS) $(BUILD) $(DEBUG) --product splitbrain-live

# Takes the place of `live` in CI. It has the debug build of SwiftNIO, whose optimization takes minutes.
linked-live: debug-live build
	SWIFT=$(SWIFT) sh Tests/link-optimized.sh splitbrain-live .build/release/splitbrain-live SplitbrainLiveTool

clean:
	rm -rf dist .build .build-testbed .build-mutants Benchmarks/.build Examples/.build Examples/Adoption/.build Tools/Fuzzing/.build Tools/Mutation/.build

include Tools/Validation/targets.mk Tools/Packaging/targets.mk

.PHONY: help
help:
	@cat Tools/make-help.txt
