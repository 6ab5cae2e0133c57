# Runs a scenario or an audit as a step of GitHub Actions. Without `package`, the job needs Swift. See docs/reports.md.
#   - uses: OWNER/splitbrain@REF
#     with: {scenario: my.yaml, seeds: 200}
name: splitbrain
description: Runs a scenario on many seeds or audits a schema, and reports failures as annotations, a job summary, JUnit XML and SARIF.
inputs:
  scenario:
    description: A scenario file, or the name of a built-in scenario.
    default: ""
  audit:
    description: Instead of a scenario, a schema file or a folder of migrations to audit.
    default: ""
  migration:
    description: With `audit`, a migration to check. The schema is then the one before it.
    default: ""
  rollout:
    description: With `migration`, how your team rolls it out. One of region-by-region, replicated and paused.
    default: ""
  seeds:
    description: The number of seeds, starting at the scenario's seed.
    default: "100"
  options:
    description: Further options of `splitbrain run` or `splitbrain audit`. Quotes and backslashes work as in a shell, but nothing is expanded.
    default: ""
  package:
    description: The path or URL of an archive from `make dist`, to use instead of compiling.
    default: ""
outputs:
  junit:
    description: The JUnit XML file, with a test case for each run. An audit writes none.
    value: ${{ steps.prepare.outputs.reports }}/splitbrain.xml
  sarif:
    description: The SARIF file, for code scanning.
    value: ${{ steps.prepare.outputs.reports }}/splitbrain.sarif
runs:
  using: composite
  steps:
    # Paths come from environment variables, because expressions give the host's paths in a container job.
    # The cache key is a hash of the sources. A ref such as `main` would not change with them, and hashFiles sees only the workspace.
    - id: prepare
      name: Compute the cache key and the paths
      shell: bash
      run: |
        cd "$GITHUB_ACTION_PATH"
        sha256=(shasum -a 256)
        if command -v sha256sum >/dev/null; then sha256=(sha256sum); fi
        hash=$(find Package.swift Makefile Tools/Packaging/targets.mk Sources Plugins Assets scenarios docs/glossary.md -type f -exec "${sha256[@]}" {} + |
          LC_ALL=C sort | "${sha256[@]}" | cut -c 1-32)
        system=$({ cat /etc/os-release || sw_vers; } 2>/dev/null | "${sha256[@]}" | cut -c 1-8)
        key=splitbrain-$RUNNER_OS-$RUNNER_ARCH-$system-$hash
        # actions/cache rejects a path that contains `.` or `..`.
        temp=$(cd "$RUNNER_TEMP" && pwd)
        reports=$(mktemp -d "$temp/splitbrain-reports.XXXXXX")
        chmod 755 "$reports"
        printf '%s\n' "key=$key" "tool=$temp/$key/splitbrain" "reports=$reports" >> "$GITHUB_OUTPUT"
    - id: unpack
      name: Unpack the package
      if: inputs.package != ''
      shell: bash
      run: |
        folder=$(mktemp -d "$RUNNER_TEMP/splitbrain-package.XXXXXX")
        archive=$PACKAGE
        if [[ $PACKAGE == http*://* ]]; then
          archive=$folder/package.tar.gz
          curl --fail --silent --show-error --location --retry 3 --output "$archive" "$PACKAGE"
        fi
        if ! tar -xz -C "$folder" --strip-components 1 < "$archive" || ! "$folder/bin/splitbrain" --version; then
          echo "::error::The input 'package' must be a .tar.gz file from 'make dist' that runs on this machine"
          exit 65
        fi
        echo "tool=$folder/bin/splitbrain" >> "$GITHUB_OUTPUT"
      env:
        PACKAGE: ${{ inputs.package }}
    - uses: actions/cache/restore@v6
      if: inputs.package == ''
      with:
        path: ${{ steps.prepare.outputs.tool }}
        key: ${{ steps.prepare.outputs.key }}
    - id: build
      name: Build the tool, unless it is cached
      if: inputs.package == ''
      shell: bash
      run: |
        test -x "$TOOL" && exit
        command -v make || { apt-get update && apt-get install -y make; }
        make -C "$GITHUB_ACTION_PATH" static
        mkdir -p "$(dirname "$TOOL")"
        cp "$GITHUB_ACTION_PATH/.build-static/splitbrain" "$TOOL"
        echo built=true >> "$GITHUB_OUTPUT"
      env:
        TOOL: ${{ steps.prepare.outputs.tool }}
    # Before the run, so that a failing scenario does not discard the build.
    - uses: actions/cache/save@v6
      if: steps.build.outputs.built == 'true'
      with:
        path: ${{ steps.prepare.outputs.tool }}
        key: ${{ steps.prepare.outputs.key }}
    - name: Run ${{ inputs.scenario }}${{ inputs.audit }}
      shell: bash
      run: |
        # Splits OPTIONS by the shell's quoting rules. `eval` would also run any commands in it.
        words=() quote=''
        unset word
        for ((i = 0; i < ${#OPTIONS}; i++)); do
          char=${OPTIONS:i:1} next=${OPTIONS:i+1:1}
          if [[ $char == \\ && ( -z $quote || ( $quote == \" && $next == [\"\\\$\`$'\n'] ) ) ]]; then
            [[ $next == $'\n' ]] || word+=$next
            i=$((i + 1))
          elif [[ $char == "$quote" ]]; then
            quote=''
          elif [[ -z $quote && $char == [\"\'] ]]; then
            quote=$char word+=''
          elif [[ -z $quote && $char == [[:space:]] ]]; then
            words+=(${word+"$word"})
            unset word
          else
            word+=$char
          fi
        done
        words+=(${word+"$word"})
        if [[ -n $quote ]]; then
          echo "::error::The input 'options' lacks a closing $quote"
          exit 64
        fi
        if [[ -n $SCENARIO && -n $AUDIT || -z $SCENARIO$AUDIT ]]; then
          echo "::error::Set one of the inputs 'scenario' and 'audit'"
          exit 64
        fi
        if [[ -n $MIGRATION && -z $AUDIT ]]; then
          echo "::error::The input 'migration' needs 'audit'"
          exit 64
        fi
        if [[ -n $ROLLOUT && -z $MIGRATION ]]; then
          echo "::error::The input 'rollout' needs 'migration'"
          exit 64
        fi
        if [[ -n $AUDIT ]]; then
          exec "$TOOL" audit "$AUDIT" ${MIGRATION:+--migration "$MIGRATION"} ${ROLLOUT:+--rollout "$ROLLOUT"} \
            --markdown "$GITHUB_STEP_SUMMARY" --sarif "$REPORTS/splitbrain.sarif" "${words[@]}"
        fi
        "$TOOL" run "$SCENARIO" --seeds "$SEEDS" --store memory --markdown "$GITHUB_STEP_SUMMARY" \
          --junit "$REPORTS/splitbrain.xml" --sarif "$REPORTS/splitbrain.sarif" "${words[@]}"
      env:
        TOOL: ${{ steps.unpack.outputs.tool || steps.prepare.outputs.tool }}
        REPORTS: ${{ steps.prepare.outputs.reports }}
        SCENARIO: ${{ inputs.scenario }}
        AUDIT: ${{ inputs.audit }}
        MIGRATION: ${{ inputs.migration }}
        ROLLOUT: ${{ inputs.rollout }}
        SEEDS: ${{ inputs.seeds }}
        OPTIONS: ${{ inputs.options }}
