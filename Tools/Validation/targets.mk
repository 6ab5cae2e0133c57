# The targets that compare the simulator with real systems, brute force and closed forms, and the benchmarks. The Makefile includes this file.

# Under root, the servers run as nobody, who may not be able to reach this folder.
POSTGRES_18 ?= $(if $(filter 0,$(shell id -u)),/opt/splitbrain,.build)/postgresql-18
.PHONY: live-servers
live-servers:
	sh Tests/Live/install.sh $(POSTGRES_18)

test-live: live test-dialect test-loading test-tools
	python3 -B Tests/Live/smoke.py .build/release/splitbrain-live $(POSTGRES_18)/bin
	PYTHONPATH=Tools/Validation $(PYTHON) -B Tests/Live/benchmarks.py $(TOOL) $(POSTGRES_18)/bin
	PYTHONPATH=Tools/Validation python3 -B Tests/Live/counterexamples.py $(TOOL) $(POSTGRES_18)/bin $(COUNTEREXAMPLES)
	PYTHONPATH=Tools/Validation python3 -B Tests/Live/repairs.py $(TOOL) $(POSTGRES_18)/bin
	PYTHONPATH=Tools/Validation $(PYTHON) -B Tests/Applications/main.py $(TOOL) $(POSTGRES_18)/bin
	python3 -B Tests/Live/operations.py .build/release/splitbrain-live $(POSTGRES_18)/bin
	$(PYTHON) -B Tests/Live/exec.py .build/release/splitbrain-live $(POSTGRES_18)/bin

COUNTEREXAMPLES ?= 10
TRANSACTIONS ?= 500
.PHONY: test-dialect
test-dialect: build live-servers
	@if [ -x $(POSTGRES_18)/bin/postgres ]; then PYTHONPATH=Tools/Validation python3 -B Tests/Live/dialect.py $(TOOL) $(POSTGRES_18)/bin $(TRANSACTIONS) \
	  && PYTHONPATH=Tools/Validation python3 -B Tests/Live/statements.py $(TOOL) $(POSTGRES_18)/bin \
	  && PYTHONPATH=Tools/Validation python3 -B Tests/Live/pgbench.py $(TOOL) $(POSTGRES_18)/bin $$(($(TRANSACTIONS) / 5)); \
	else .ci/skip "the comparison with PostgreSQL 18" "install micromamba, or set POSTGRES_18 to its folder"; fi

TABLES ?= 3
.PHONY: test-loading
test-loading: build live-servers
	@command -v sqlite3 >/dev/null || .ci/apt-install sqlite3
	@[ -x /usr/sbin/mariadbd ] && command -v mariadb-dump >/dev/null || .ci/apt-install mariadb-server-core mariadb-client
	PYTHONPATH=Tools/Validation python3 -B Tests/Live/loading.py $(TOOL) $(POSTGRES_18)/bin $(TABLES)

EVERY ?= 1
.PHONY: test-stores
test-stores: build
	python3 -B Tests/Stores/main.py $(TOOL) --every $(EVERY)

LIBRARIES = .build/libraries
.PHONY: test-libraries
test-libraries: build $(LIBRARIES)/installed
	python3 -B Examples/libraries/repeat.py $(TOOL) $(LIBRARIES) $(LIBRARY)
$(LIBRARIES)/installed: $(wildcard $(addprefix Examples/libraries/,install.sh requirements*.txt bugs/*.c))
	python3 -c 'import ensurepip' 2>/dev/null || .ci/apt-install python3-venv
	Examples/libraries/install.sh $(@D)
	touch $@

# Every checker beside its brute-force twin on 100,000 random histories. The brute force is worth optimizing.
TWINS ?= 100000
twins: sqlite
	SPLITBRAIN_TWINS=$(TWINS) SPLITBRAIN_TESTS=Checking $(SWIFT) test $(RELEASE)

DESIGNS ?= 2000
invariance: tests
	SPLITBRAIN_DESIGNS=$(DESIGNS) $(FULL_TESTS) --filter InvarianceTests

# Each part also runs alone. CASES: conflict cases for each preset, by SEED. RESUME=1: reuse the reports of an earlier run.
CASES ?= 200
VALIDATE = python3 -B Tools/Validation/validate.py $(if $(RESUME),--resume) .build/release/splitbrain-live $(POSTGRES_18)/bin
.PHONY: validate validate-timing validate-conflicts validate-isolation validate-procedures
validate: validate-timing
	$(MAKE) validate-conflicts validate-isolation validate-procedures

# The priority keeps timers punctual. Without root, nice warns and carries on.
validate-timing: live live-servers
	nice -n -15 $(VALIDATE) timing

validate-conflicts: live live-servers
	nice -n 5 $(VALIDATE) conflicts --cases $(CASES) --seed $(SEED)

validate-procedures: build live live-servers
	$(VALIDATE) procedures

# SCHEDULES: for each server, by SEED. RECORD=1: replace the recordings that the tests and replay-isolation use.
SCHEDULES ?= 500
MYSQL_9 ?= $(dir $(POSTGRES_18))mysql-9
validate-isolation: build live-servers
	.ci/apt-install mariadb-server-core galera-4 libmariadb3
	[ -x $(MYSQL_9)/bin/mysqld ] || micromamba create -y -q -p $(abspath $(MYSQL_9)) -c conda-forge mysql-server=9
	python3 -B Tools/Validation/isolation.py $(TOOL) --servers $(POSTGRES_18)/bin $(MYSQL_9)/bin \
	  --cases $(SCHEDULES) --seed $(SEED) $(if $(RECORD),--record)

.PHONY: replay-isolation
replay-isolation: build
	python3 -B Tools/Validation/isolation.py $(TOOL)

# Every strategy against random faults inside its fault model; SPLITBRAIN_STRATEGY=NAME for one alone.
SWARM ?= 2000
swarm: tests
	SPLITBRAIN_SWARM=$(SWARM) $(FULL_TESTS) --filter keepsItsPromisesUnderFaults

# Faults in the checkers' own code, one at a time: which do the tests not find? For all of them see Tools/Mutation/README.md.
# MODULE=Replication: the same in the strategies, which their tests must find.
# MUTANTS=200: a sample, by SEED. FILES='Sources/Checker/Checking/Invariants/*.swift': only these. AGAIN=1: only those that were not
# found the last time, also with TESTS=A,B alone. RESUME=1: go on after an interruption. EACH=10: at most so many seconds of
# tests for one mutant. EXPLAINED=1: those of Tools/Mutation/Explained instead, to refute it. JOBS: how many at once.
SEED ?= 1
MODULE ?= Checking
mutants:
	$(SWIFT) run --package-path Tools/Mutation mutate . --module $(MODULE) --seed $(SEED) $(if $(MUTANTS),--count $(MUTANTS)) \
	  $(if $(FILES),--files "$(wildcard $(FILES))") $(if $(JOBS),--jobs $(JOBS)) $(if $(AGAIN),--again) \
	  $(if $(RESUME),--resume) $(if $(TESTS),--tests "$(TESTS)") $(if $(EACH),--seconds $(EACH)) \
	  $(if $(EXPLAINED),--explained)

# What it finds is kept in Tools/Fuzzing/.build/FORMAT; inputs that were interesting too, for the next time.
FUZZ_SECONDS ?= 600
FORMATS ?= jsonl csv edn json etcd-log awdit plume dbcop terraform ddl postgresql statement-log request
fuzz: sqlite
	cd Tools/Fuzzing && $(SWIFT) build -c release --sanitize=fuzzer --product fuzz
	cd Tools/Fuzzing && for format in $(FORMATS); do mkdir -p .build/$$format && \
	  SWIFT_BACKTRACE=enable=no FUZZ_FORMAT=$$format .build/release/fuzz -max_total_time=$(FUZZ_SECONDS) -timeout=10 -max_len=4096 \
	    -print_final_stats=1 -artifact_prefix=.build/$$format/found- .build/$$format Seeds/$$format || exit 1; done

# Fits the CPU costs of SQL to PostgreSQL, and compares them on other workloads. MARKET: a shop's scenario, whose checkout is one more.
.PHONY: sql-costs
sql-costs: build live-servers test-tools
	PYTHONPATH=Tools/Validation $(PYTHON) -B Benchmarks/sql_costs/main.py $(TOOL) $(POSTGRES_18)/bin $(MARKET)

# The commit of 0.8.0.
LAST_RELEASE = 65076d6e
bench: build live-servers
	cd Benchmarks && $(SWIFT) run -c release benchmarks
	python3 Benchmarks/against_release.py $(TOOL) $(LAST_RELEASE)
	python3 -B Benchmarks/bare_sqlite.py $(TOOL) $(LAST_RELEASE)
	python3 -B Benchmarks/realistic.py $(TOOL)
	python3 -B Benchmarks/scaling.py $(TOOL)
	python3 Benchmarks/long_run.py $(TOOL)
	python3 Benchmarks/decision.py $(TOOL) scenarios/architectures/*.yaml $(wildcard ../shared/cases/designs/payments.yaml)
	python3 -B Benchmarks/sql_speed.py $(TOOL)
	python3 -B Benchmarks/rules_speed.py $(TOOL)
	python3 -B Benchmarks/tpcc.py $(TOOL)
	python3 -B Benchmarks/node_speed.py $(TOOL)
	python3 -B Benchmarks/audit_speed.py $(TOOL)
	python3 -B Benchmarks/playground.py $(TOOL)
	python3 -B Benchmarks/dependent_build.py HEAD $(LAST_RELEASE)
	python3 -B Benchmarks/real_audits.py $(TOOL) $(LAST_RELEASE) $(wildcard ../shared/oracles/real-apps/*/)
