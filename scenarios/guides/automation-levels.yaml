# The same failover at five levels of automation, from tribal knowledge to fully automatic. The
# levels differ only in who detects the failure, who decides and who executes. The steps and
# conditions are the same, and each step is verified before the next begins.
#
#   levels     Based on "Site Reliability Engineering" (Beyer et al.), chapter 7, "The Evolution of
#              Automation at Google": no automation, a personal script, a script that ships with the
#              system, and a system that needs none.
#   times      The times to decide and to execute are log-normal for each level. They and the error
#              rates are assumptions, because no published distribution is known. `runbook-time`
#              varies between seeds, so run many (--seeds 100).
#   detection  Detection time is measured in the run, not assumed. Route 53's standard checks mark
#              the region unhealthy after 90 s on average ("How Amazon Route 53 determines whether a
#              health check is healthy").
#   errors     Every step succeeds on the first attempt (errors: 0%), so that the times are
#              comparable. See failover-runbook.yaml for the cost of operator errors, and for
#              failback.
name: automation-levels
about: >-
  Automating a failover runbook reduces its duration from hours to minutes. The same steps and
  checks run at five levels of automation: tribal knowledge, documented, scripted, one button and
  automatic.
seed: 1
regions: [us-east-1, eu-west-1]
network: {preset: aws}
strategy: {kind: async-primary, failover: manual, fencing: false, failback: reapply, heartbeat: 10s, lease: 60s}
places:
  - {name: new-york, near: us-east-1, clients: 4, access: 8ms}
  - {name: london, near: eu-west-2, clients: 4, access: 8ms}
workload: {kind: set, keys: 20, rate: 5/min, timeout: 5s, mix: {insert: 80, read: 20}}
traffic: {provider: route53, policy: failover, order: [us-east-1, eu-west-1], ttl: 60s}
duration: 12h
settle: 10m
faults:
  - {at: 10m, outage: us-east-1}
runbook:
  level: tribal
  when: {unhealthy: us-east-1}
  steps: &steps
    - name: Keep clients away from the old primary
      do: fence
      region: us-east-1
      errors: 0%
      then: {fenced: us-east-1}
    - name: Make the standby the primary
      do: fail-over
      region: eu-west-1
      errors: 0%
      require: {up: eu-west-1}
      then: {primary: eu-west-1, writes: eu-west-1}
    - name: Verify from outside
      do: verify
      then: {healthy: eu-west-1, writes: eu-west-1}
variants:
  - name: tribal
    expect: {runbook-time: "> 20m", unverified-steps: "== 0", converged: holds}
  - name: documented
    runbook: {level: documented, when: {unhealthy: us-east-1}, steps: *steps}
    expect: {runbook-time: "> 10m", unverified-steps: "== 0", converged: holds}
  - name: scripted
    runbook: {level: scripted, when: {unhealthy: us-east-1}, steps: *steps}
    expect: {runbook-time: "> 4m", unverified-steps: "== 0", converged: holds}
  - name: one button
    runbook: {level: one-button, when: {unhealthy: us-east-1}, steps: *steps}
    expect: {runbook-time: "< 1h", unverified-steps: "== 0", converged: holds}
  - name: automatic
    runbook: {level: automatic, when: {unhealthy: us-east-1}, steps: *steps}
    expect: {runbook-time: "< 10m", unverified-steps: "== 0", converged: holds}
