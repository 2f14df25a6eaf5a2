// Generated from src/api.ts.

export type AbortOptions = {
  /** Aborting it rejects the call with an InterruptedError; a run heals and cleans up first. */
  readonly signal?: AbortSignal | undefined;
};

export type ChangeOptions = {
  /** A folder with the base's files, or a Git revision whose merge base with HEAD is taken. */
  readonly base: string;
  readonly failOn?: "error" | "failure" | "warning" | undefined;
  /** As `lint --base`: runs nothing. */
  readonly lintOnly?: boolean | undefined;
  readonly provider?: "auto" | "embedded" | "kind" | "kubeconfig" | undefined;
  readonly fault?: "all-delete" | "all-delete-with-claims" | "all-reboot" | "all-sentinels-delete" | "blackhole" | "bus-partition" | "busy-script" | "container-restart" | "delay" | "delete-with-claim" | "disk-full" | "disk-stall" | "dns" | "failover" | "image-upgrade" | "late-master" | "long-outage" | "loss" | "master-delete" | "maxmemory" | "node-drain" | "node-stop" | "none" | "noop" | "operator-away" | "partition" | "partition-reset" | "pod-zero" | "power-loss" | "process-kill" | "process-pause" | "proxy-delete" | "replica-delete" | "reshard" | "reused-address" | "rolling-restart" | "scale" | "sentinel-delete" | "shard-delete" | "stall" | "start-without-dns" | "two-masters" | "upgrade" | "zone-outage" | undefined;
  readonly failovers?: number | undefined;
  /** Requests per second. */
  readonly rate?: number | undefined;
  readonly loss?: "any" | "strict" | "window" | undefined;
  /** A duration with its unit, such as `10s`. */
  readonly outageBudget?: string | undefined;
  readonly seed?: number | undefined;
  /** By default `report`. Runs at the same time need a folder each. */
  readonly reportDir?: string | undefined;
  /** Gets each line of progress. If it throws, the run is stopped. */
  readonly onProgress?: ((line: string) => void) | undefined;
  /** The path of a plan file, which the other options override. Without a set-up, the only plan. */
  readonly plan?: string | undefined;
  readonly topology?: "cluster" | "cluster-auth" | "cluster-dns" | "cluster-handover" | "cluster-hardened" | "cluster-tls" | "sentinel" | "sentinel-claims" | "sentinel-handover" | "sentinel-hardened" | "sentinel-proxy" | "standalone" | undefined;
  readonly manifests?: ReadonlyArray<string> | string | undefined;
  readonly chart?: string | undefined;
  readonly repo?: string | undefined;
  readonly chartVersion?: string | undefined;
  readonly values?: ReadonlyArray<string> | string | undefined;
  readonly set?: ReadonlyArray<string> | string | undefined;
  /** Any other flag of the plan, without its dashes: `{ 'node-timeout': '2s' }`. */
  readonly flags?: undefined | {
    readonly [key: string]: ReadonlyArray<string> | boolean | number | string | undefined;
  };
  /** Aborting it rejects the call with an InterruptedError; a run heals and cleans up first. */
  readonly signal?: AbortSignal | undefined;
};

/** What `run --base` and `lint --base` print with `--json`. */
export type ChangeResult = {
  readonly verdict: Verdict;
  /** Whether the check fails. `fail-on` can block a change whose verdict is a pass. */
  readonly blocks: boolean;
  readonly reason: string;
  /** Null if the base did not run, or the check ended without an answer. */
  readonly comparison: "better" | "not-shown" | "same" | "worse" | null;
  /** What the runs of either side failed. */
  readonly failures: ReadonlyArray<{
    /** `new` blocks. `old`: the base has it. `unreached`: the base always fails before it. `unproven`: too few runs show it, or it has no control. `cured`: only the base has it, in each of its runs. */
    readonly state: "cured" | "new" | "old" | "unproven" | "unreached";
    readonly message: string;
    readonly cause: null | string;
    readonly change: {
      readonly failed: number;
      readonly runs: number;
    };
    readonly base: {
      readonly failed: number;
      readonly runs: number;
    };
    readonly check: CheckId;
    /** `install`, `rollout`, or a fault of the list. */
    readonly step: string;
    /** The fault of that step, if it has one. */
    readonly fault?: "all-delete" | "all-delete-with-claims" | "all-reboot" | "all-sentinels-delete" | "blackhole" | "bus-partition" | "busy-script" | "container-restart" | "delay" | "delete-with-claim" | "disk-full" | "disk-stall" | "dns" | "failover" | "image-upgrade" | "late-master" | "long-outage" | "loss" | "master-delete" | "maxmemory" | "node-drain" | "node-stop" | "none" | "noop" | "operator-away" | "partition" | "partition-reset" | "pod-zero" | "power-loss" | "process-kill" | "process-pause" | "proxy-delete" | "replica-delete" | "reshard" | "reused-address" | "rolling-restart" | "scale" | "sentinel-delete" | "shard-delete" | "stall" | "start-without-dns" | "two-masters" | "upgrade" | "zone-outage" | undefined;
    /** The part of the application or the client library; null for Redis itself. */
    readonly subject: null | string;
  }>;
  /** What each side did in each step that ran. */
  readonly steps: ReadonlyArray<{
    /** As in `failures`. */
    readonly step: string;
    /** What happened, in plain words. */
    readonly title: string;
    /** One entry for each run that met the step. */
    readonly base: ReadonlyArray<{
      readonly failed: ReadonlyArray<CheckId>;
      /** Whether a check stayed undecided. */
      readonly isOpen: boolean;
      readonly isHandover: boolean;
      /** Left out without a fault under load. */
      readonly impact?: undefined | {
        readonly lostWrites: null | number;
        readonly outageMs: number;
        readonly heldMs?: number | undefined;
        readonly isOngoing?: boolean | undefined;
      };
    }>;
    readonly change: ReadonlyArray<{
      readonly failed: ReadonlyArray<CheckId>;
      /** Whether a check stayed undecided. */
      readonly isOpen: boolean;
      readonly isHandover: boolean;
      /** Left out without a fault under load. */
      readonly impact?: undefined | {
        readonly lostWrites: null | number;
        readonly outageMs: number;
        readonly heldMs?: number | undefined;
        readonly isOngoing?: boolean | undefined;
      };
    }>;
  }>;
  /** Lint's errors, and the kinds of a worse failover, that only the base has. */
  readonly curedFacts: ReadonlyArray<string>;
  /** Whether the rollout lost writes that a restart of the base would lose too. */
  readonly losesOldWrites: boolean;
  /** False when Redis is the same as in the base. */
  readonly changed: boolean;
  /** False when the base has no such set-up, or one that cannot be read. */
  readonly isCompared: boolean;
  /** The plan's `setup.assumes`. */
  readonly assumes?: ReadonlyArray<string> | undefined;
  /** The changed files that `setup.render` watches or starts, or that a run does not apply. */
  readonly watchedChanges?: ReadonlyArray<string> | undefined;
  readonly upgradeVerdict: "error" | "fail" | "inconclusive" | "pass" | "skipped";
  readonly differences: ReadonlyArray<{
    readonly field: string;
    /** Null on the side that lacks it. */
    readonly before: null | string;
    readonly after: null | string;
    readonly place: {
      readonly object: string;
      readonly file?: string | undefined;
      readonly line?: number | undefined;
      readonly template?: string | undefined;
      readonly value?: string | undefined;
    };
    /** It is one line of a script, or of another text that is no setting. */
    readonly isOfScript?: true | undefined;
  }>;
  /** Null when lint could not read the set-up. */
  readonly lint: null | {
    /** Errors first, then by file and line. */
    readonly findings: ReadonlyArray<{
      readonly blocks: boolean;
      readonly isInBase: boolean;
      /** The id of the rule. */
      readonly id: string;
      readonly severity: Severity;
      /** The object's namespace, with `--live` and where the servers are in several. */
      readonly namespace?: string | undefined;
      readonly message: string;
      readonly fix: {
        readonly summary: string;
        readonly snippet?: undefined | {
          readonly language: "go" | "java" | "javascript" | "python" | "redis.conf" | "sentinel.conf" | "shell" | "yaml";
          readonly text: string;
        };
        readonly place: {
          readonly object: string;
          readonly file?: string | undefined;
          readonly line?: number | undefined;
          readonly template?: string | undefined;
          readonly value?: string | undefined;
        };
        readonly remedy?: undefined | {
          readonly id: string;
          readonly servers: ReadonlyArray<{
            readonly workload: string;
            readonly container: string;
          }>;
          readonly otherwise?: string | undefined;
        };
        readonly withheld?: "broken-part" | "dependent" | "in-force" | "refuted" | "unknown-cause" | "version" | undefined;
      };
      /** The command that would show the effect in a running set-up. */
      readonly confirm: string;
      /** For a client, a directive or an advisory rule, in a comparison: whether the first release lacks it. */
      readonly isNew?: boolean | undefined;
      /** The namespace that a client's host newly names, and that no object of the release has. */
      readonly unknownNamespace?: string | undefined;
      /** With a base: an error of a server that the base has too. */
      readonly isOldError?: true | undefined;
    }>;
    readonly servers: ReadonlyArray<{
      /** `StatefulSet redis` */
      readonly workload: string;
      /** As for a finding. */
      readonly namespace?: string | undefined;
      readonly container: string;
      readonly kind: "data" | "sentinel";
      /** Its configuration comes from where the manifests do not show it, so most rules say nothing. */
      readonly settingsHidden: boolean;
    }>;
    /** The findings that an annotation suppresses. */
    readonly suppressed: ReadonlyArray<LintFinding>;
    /** What `--only-redis` left out, unsupported servers and hidden variables; one line each. */
    readonly notes?: ReadonlyArray<string> | undefined;
    /** With `--state-only`: how many findings on the design were left out. */
    readonly adviceCount?: number | undefined;
    /** The plan's `setup.assumes`. */
    readonly assumes?: ReadonlyArray<string> | undefined;
    /** No source was named, so the default shipped manifests were read. */
    readonly isDefaultSource?: true | undefined;
  };
  readonly runs: ReadonlyArray<{
    readonly stage: "fresh-install" | "hard-start" | "hidden-step" | "upgrade";
    readonly reportDir: string;
    /** Without what is waived or the base's fault. The stored report keeps the run's own verdict. */
    readonly report: Report;
  }>;
  /** The comparison of the clients' routes, unless it passed. */
  readonly routes?: undefined | {
    /** What the check saw, as data, the worst first. Causes match on these; reports leave them out. */
    readonly symptoms?: ReadonlyArray<{
      /** `wrote-to-old-master`: a replaced master acknowledged their writes. `routed-to-non-master`: they reach a server that is not the master. */
      readonly kind: "routed-to-non-master" | "wrote-to-old-master";
      readonly stays: boolean;
      /** The replaced master, and its last such write in µs since run start. */
      readonly runId?: null | string | undefined;
      readonly atUs?: number | undefined;
    } | {
      readonly kind: "backup-failed" | "backup-too-rare" | "backup-unfinished" | "restart-not-survived" | "restore-failed" | "reverted-to-backup";
    } | {
      readonly kind: "below-quorum";
      readonly sentinel: string;
      readonly reaches: number;
      readonly quorum: number;
    } | {
      readonly kind: "bus-protected";
    } | {
      readonly kind: "change-ignored" | "change-refused" | "new-password-rejected" | "replicas-behind-service" | "restart-missing" | "rollout-stuck" | "service-broken" | "setting-kept" | "upgrade-hook-failed";
    } | {
      readonly kind: "clients-astray" | "peer-address";
      readonly pod: string;
      readonly node: {
        readonly id: string;
        readonly pod: null | string;
      };
      readonly address: string;
      readonly right: ReadonlyArray<string> | null;
    } | {
      readonly kind: "cluster-state";
      readonly pod: string;
      readonly state: null | string;
    } | {
      readonly kind: "command-missing";
    } | {
      readonly kind: "consumer-stopped";
      readonly consumer: "group" | "subscription";
    } | {
      readonly kind: "counted-repeatedly";
      readonly atUs?: number | undefined;
    } | {
      readonly kind: "crash-loop";
      readonly how: "ended" | "failed" | "memory" | "stopped";
    } | {
      readonly kind: "crlf-script";
      readonly script: string;
    } | {
      readonly kind: "decreased-without-restart";
      readonly atUs?: number | undefined;
    } | {
      readonly kind: "dials-elsewhere";
      readonly pod: string;
      readonly dialled: string;
      readonly node: {
        readonly id: string;
        readonly pod: null | string;
      };
      readonly right: ReadonlyArray<string>;
    } | {
      readonly kind: "duplicate-value";
      readonly atUs?: number | undefined;
    } | {
      readonly kind: "evicted";
      readonly atUs?: number | undefined;
    } | {
      readonly kind: "excess-increments";
      readonly unknown: number;
      readonly atUs?: number | undefined;
    } | {
      readonly kind: "exporter-wrong";
      readonly up: boolean | null;
      readonly beforeFault?: boolean | undefined;
    } | {
      readonly kind: "follows-itself";
      readonly pod: string;
      readonly address: string;
    } | {
      readonly kind: "follows-no-master";
      readonly pod: string;
      readonly master: string | {
        readonly id: string;
        readonly pod: null | string;
      };
    } | {
      readonly kind: "follows-nobody";
      readonly pod: string;
      readonly node: {
        readonly id: string;
        readonly pod: null | string;
      };
    } | {
      readonly kind: "follows-stranger";
      readonly pod: string;
      readonly address: string;
    } | {
      readonly kind: "follows-unnamed";
      readonly pod: string;
      readonly master: string;
    } | {
      readonly kind: "inconsistent-values";
      readonly atUs?: number | undefined;
    } | {
      readonly kind: "job-not-done";
      readonly how: "in-loss-window" | "passed-over" | "started" | "waiting";
      /** The worker, where only one did that producer's jobs. */
      readonly workload: null | string;
    } | {
      readonly kind: "key-missing";
      readonly owner: null | string;
      readonly moved?: true | undefined;
      readonly atUs?: number | undefined;
    } | {
      readonly kind: "knows-no-master";
      readonly sentinel: string;
      readonly name: string;
    } | {
      readonly kind: "link-down";
      readonly pod: string;
      readonly master: string | {
        readonly id: string;
        readonly pod: null | string;
      };
      readonly link: null | string;
      /** The address that it connects to matches no live pod. Left out otherwise. */
      readonly astray?: true | undefined;
    } | {
      readonly kind: "listed-replica-only" | "unlisted-replica";
      readonly pod: string;
    } | {
      readonly kind: "listed-twice";
      readonly sentinel: string;
      readonly name: string;
      readonly pod: string;
      readonly addresses: ReadonlyArray<string>;
    } | {
      readonly kind: "lock-held-twice";
      readonly workload: string;
      readonly inFault: boolean;
    } | {
      readonly kind: "lonely-master";
      readonly master: string;
      readonly name: string;
    } | {
      readonly kind: "lonely-slots";
      readonly pod: string;
      readonly slots: string;
    } | {
      readonly kind: "lost";
      readonly copied: boolean;
      readonly replaced?: true | undefined;
      readonly followed?: true | undefined;
      readonly atUs?: number | undefined;
    } | {
      readonly kind: "master-flags";
      readonly sentinel: string;
      readonly name: string;
      readonly flags: ReadonlyArray<string>;
    } | {
      readonly kind: "named-astray" | "named-replica";
      /** The Sentinels that say so; left out when all do. */
      readonly by?: ReadonlyArray<string> | undefined;
      readonly name: string;
      readonly who: string;
    } | {
      readonly kind: "never-seen";
      readonly server: string;
    } | {
      readonly kind: "no-answer";
      readonly server: string;
      readonly status: string;
      readonly error: null | string;
    } | {
      readonly kind: "no-master";
    } | {
      readonly kind: "no-node-id";
      readonly pod: string;
    } | {
      readonly kind: "no-own-line";
      readonly pod: string;
    } | {
      readonly kind: "no-replicas";
    } | {
      readonly kind: "no-sentinel-knows";
      readonly name: string;
    } | {
      readonly kind: "no-slots-assigned";
    } | {
      readonly kind: "no-slots-owned";
    } | {
      readonly kind: "no-writes-while-degraded";
      readonly atUs?: number | undefined;
    } | {
      readonly kind: "no-writes-without-replica";
      readonly atUs?: number | undefined;
    } | {
      readonly kind: "node-count";
      readonly pod: string;
      readonly knows: number;
      readonly expected: number;
    } | {
      readonly kind: "node-twice";
      readonly pods: readonly [string, string];
      readonly id: string;
    } | {
      readonly kind: "not-looked-at";
      readonly server: string;
      readonly error: null | string;
    } | {
      readonly kind: "operator-did-not-form";
      readonly owner: string;
    } | {
      readonly kind: "other-node";
      readonly pod: string;
      readonly id: string;
      readonly was: string;
      /** The earlier name of its pod, if that was another. */
      readonly as: null | string;
    } | {
      readonly kind: "others-killed" | "slow-server-killed";
    } | {
      readonly kind: "outage-after-return";
      readonly atUs?: number | undefined;
    } | {
      readonly kind: "outage-before-exit";
      readonly atUs?: number | undefined;
    } | {
      readonly kind: "outage-until-ready";
      readonly service: string;
      readonly pod: string;
      readonly forMs: number;
      readonly atUs?: number | undefined;
    } | {
      readonly kind: "outage-until-return";
      readonly atUs?: number | undefined;
    } | {
      readonly kind: "own-address";
      readonly pod: string;
      readonly own: string;
      readonly right: ReadonlyArray<string>;
    } | {
      readonly kind: "peer-flags";
      readonly pod: string;
      readonly node: {
        readonly id: string;
        readonly pod: null | string;
      };
      readonly flags: ReadonlyArray<string>;
    } | {
      readonly kind: "persistent-errors";
      readonly by?: "replica" | "silence" | undefined;
      readonly atUs?: number | undefined;
    } | {
      readonly kind: "pod-missing";
      readonly pod: string;
    } | {
      readonly kind: "pod-not-ready";
      readonly pod: string;
      readonly phase: string;
      readonly reason: null | string;
    } | {
      readonly kind: "pods-disagree";
      readonly node: {
        readonly id: string;
        readonly pod: null | string;
      };
      readonly sides: ReadonlyArray<{
        readonly role: {
          readonly of: null | {
            readonly id: string;
            readonly pod: null | string;
          };
        } | {
          readonly slots: string;
        };
        readonly pods: ReadonlyArray<string>;
      }>;
    } | {
      readonly kind: "pods-unlisted";
      readonly fromUs: number;
      readonly toUs: number;
    } | {
      readonly kind: "probe-outage";
      /** It recovered `with-redis`, which its own budget does not allow; `at-release` of a silent master; `late`; `never`; or `partly`, with some tries that go on failing. */
      readonly recovered: "at-release" | "late" | "never" | "partly" | "with-redis";
      readonly probe: string;
      readonly lastError: null | string;
    } | {
      readonly kind: "replica-count";
      readonly sentinel: string;
      readonly name: string;
      readonly knows: number;
      readonly there: number;
      /** The entries that match no live pod. */
      readonly astray: ReadonlyArray<string>;
    } | {
      readonly kind: "replicas-barred";
      readonly setting: "cluster-replica-no-failover yes" | "replica-priority 0";
    } | {
      readonly kind: "requests-refused";
      readonly error: string;
      readonly beforeFault?: true | undefined;
      readonly atUs?: number | undefined;
    } | {
      readonly kind: "rolled-back";
      readonly seenUs: number;
      readonly uncounted?: true | undefined;
      readonly atUs?: number | undefined;
    } | {
      readonly kind: "route-lost";
      /** `late`: the route came back, but not within the budget. */
      readonly outcome: "defect" | "elsewhere" | "late" | "master" | "mixed" | "refused" | "replica" | "server-error" | "unobserved" | "unreachable" | "unread";
      readonly workload: string;
      readonly place: {
        readonly object: string;
        readonly file?: string | undefined;
        readonly line?: number | undefined;
        readonly template?: string | undefined;
        readonly value?: string | undefined;
      };
    } | {
      readonly kind: "same-sentinel-id";
      readonly sentinels: ReadonlyArray<string>;
      readonly id: string;
    } | {
      readonly kind: "sample-missing";
      readonly atUs?: number | undefined;
    } | {
      readonly kind: "sentinel-count";
      readonly sentinel: string;
      readonly name: string;
      readonly knows: number;
      readonly there: number;
      /** The entries that match no live Sentinel. Absent in old reports. */
      readonly astray?: ReadonlyArray<string> | undefined;
    } | {
      readonly kind: "sentinel-unseen";
      readonly sentinel: null | string;
      readonly there: number;
      readonly before: number;
    } | {
      readonly kind: "sentinels-disagree";
      readonly name: string;
      readonly sides: ReadonlyArray<{
        readonly by: ReadonlyArray<string>;
        readonly who: string;
      }>;
    } | {
      readonly kind: "sentinels-unformed";
    } | {
      readonly kind: "service-astray";
      readonly service: string;
      readonly addresses: ReadonlyArray<string>;
      readonly pod: string;
      readonly ips: ReadonlyArray<string>;
    } | {
      readonly kind: "service-refuses";
      readonly service: string;
    } | {
      readonly kind: "slots-claimed-twice";
      readonly pods: readonly [string, string];
      readonly slots: string;
    } | {
      readonly kind: "slots-elsewhere";
      readonly pod: string;
      readonly slots: string;
      /** Where its CLUSTER SLOTS leads; null: nowhere. */
      readonly node: null | {
        readonly id: string;
        readonly pod: null | string;
      };
    } | {
      readonly kind: "slots-unclaimed";
      readonly slots: string;
    } | {
      readonly kind: "slots-unknown";
      readonly pod: string;
      readonly slots: string;
    } | {
      readonly kind: "space-in-address";
    } | {
      readonly kind: "split-brain";
      readonly atUs?: number | undefined;
    } | {
      readonly kind: "tilt";
      readonly sentinel: string;
    } | {
      readonly kind: "too-few-before";
      readonly acknowledged: number;
      readonly atUs?: number | undefined;
    } | {
      readonly kind: "too-few-masters" | "too-many-masters";
      readonly pods: ReadonlyArray<string>;
      readonly wanted: number;
    } | {
      readonly kind: "too-few-replicas";
      readonly now: number;
      readonly before: number;
      readonly lacksNodes?: true | undefined;
    } | {
      readonly kind: "too-few-servers";
    } | {
      readonly kind: "too-few-votes";
    } | {
      readonly kind: "two-roles";
      readonly pod: string;
      readonly info: string;
      readonly flags: ReadonlyArray<string>;
    } | {
      readonly kind: "unformed";
    } | {
      readonly kind: "unreachable";
      readonly server: string;
      readonly ready: boolean;
      readonly error: null | string;
    } | {
      readonly kind: "unreadable";
      readonly server: string;
      readonly error: null | string;
    } | {
      readonly kind: "unreplicated";
      readonly node: {
        readonly id: string;
        readonly pod: null | string;
      };
      readonly slots: string;
      readonly before: number;
      /** More nodes own slots than before, so too few are left to be their replicas. */
      readonly lacksNodes?: true | undefined;
    } | {
      readonly kind: "work-stood-still";
      readonly workload: string;
      readonly role: "contender" | "producer" | "worker";
      /** It resumed only after the silent master came back. */
      readonly afterRelease?: boolean | undefined;
    } | {
      readonly kind: "workload-down";
      /** `back-off`: the workload has not been started again since Redis recovered. `crashing`: it has exited since then too. `not-ready`: it runs and is not ready. `refused`: Redis still refuses its commands. */
      readonly how: "back-off" | "crashing" | "job-failed" | "not-ready" | "refused";
      /** With `refused`: the reply's code, such as `NOAUTH`. */
      readonly error?: string | undefined;
      readonly workload: string;
      readonly place?: undefined | {
        readonly object: string;
        readonly file?: string | undefined;
        readonly line?: number | undefined;
        readonly template?: string | undefined;
        readonly value?: string | undefined;
      };
    } | {
      readonly kind: "writes-refused";
      readonly error: "MISCONF" | "NOREPLICAS" | "OOM";
    }> | undefined;
    /** For the `host-stall` step: the periods that a failure depends on. Not in reports. */
    readonly dependsOnHost?: ReadonlyArray<{
      readonly kind: "cpu-pressure";
      readonly period: {
        readonly fromUs: number;
        readonly toUs: number;
      };
      readonly process: "app" | "node";
    } | {
      readonly kind: "deadline";
      readonly period: {
        readonly fromUs: number;
        readonly toUs: number;
      };
      readonly slackMs: number;
    } | {
      readonly kind: "outage";
      readonly gaps: ReadonlyArray<{
        readonly fromUs: number;
        readonly toUs: number;
      }>;
      readonly budgetMs: number;
      /** The host's stalls and those of the load's own app. */
      readonly stalls: ReadonlyArray<{
        readonly fromUs: number;
        readonly toUs: number;
        readonly share: number;
      }>;
    } | {
      readonly kind: "share";
      readonly period: {
        readonly fromUs: number;
        readonly toUs: number;
      };
      readonly share: number;
      readonly name: string;
    }> | undefined;
    /** For the `missing-evidence` step: what the result depends on and the run lacks. Not in reports. */
    readonly missingEvidence?: string | undefined;
    /** What the check noticed on the side. Reports list these as warnings, not here. */
    readonly risks?: ReadonlyArray<{
      readonly id: "hanging-connection" | "liveness-probe-failing" | "route-late" | "sentinel-reset" | "slow-endpoint-switch" | "stale-announced-address" | "stale-reads" | "stale-sentinel-replicas" | "unrelated-disruption" | "worker-pod-idle" | "workload-restarted";
      readonly message: string;
      /** Whom it concerns. */
      readonly subject?: string | undefined;
    }> | undefined;
    /** An open race that the required check counts as this failure. In no stored report. */
    readonly isRace?: true | undefined;
    /** What the check left out. Reports list these under `notJudged`, not here. */
    readonly exemptions?: ReadonlyArray<{
      readonly type: "back-off" | "channel-replaced" | "displaced" | "down-before" | "evicted-keys" | "existing" | "idle-job" | "keys-in-use" | "loss-allowed" | "loss-of-base" | "no-baseline" | "other-shard" | "redis-down" | "route-excused" | "route-login" | "route-policy" | "route-unknown" | "route-untimed" | "stand-in-input" | "stand-in-password" | "transient-keys" | "unclaimed-loss" | "undeclared" | "unknown-flag" | "unread-data" | "unrelated" | "unrelated-down" | "unwatched" | "upgraded" | "work-unseen";
      readonly subject: {
        readonly kind: "address" | "channel" | "data" | "group" | "page" | "probe" | "worker" | "workload";
        readonly name: string;
      };
      readonly reason: string;
    }> | undefined;
    readonly id: CheckId;
    readonly verdict: "fail" | "inconclusive" | "pass";
    readonly expected: string;
    readonly observed: string;
    readonly headline?: string | undefined;
    readonly evidence: ReadonlyArray<string>;
    readonly seen?: ReadonlyArray<string> | undefined;
    readonly diagnostics?: ReadonlyArray<{
      readonly kind: "address" | "blocked" | "errors" | "exit" | "expected" | "load" | "manager" | "repeated" | "sync";
      readonly summary: string;
      readonly lines: ReadonlyArray<string>;
    }> | undefined;
    readonly faultId?: string | undefined;
    readonly faultIds?: ReadonlyArray<string> | undefined;
    readonly isTemporary?: boolean | undefined;
    readonly isDown?: boolean | undefined;
    readonly client?: string | undefined;
    readonly probe?: string | undefined;
    readonly subjects?: ReadonlyArray<{
      readonly kind: "channel" | "group" | "page" | "probe" | "worker" | "workload";
      readonly name: string;
    }> | undefined;
    readonly doubt?: "ambiguous" | "election" | "stall" | "unobserved" | undefined;
    readonly cause?: undefined | {
      readonly id: string;
      readonly confidence?: "guess" | "shown" | undefined;
      readonly isGeneral?: boolean | undefined;
      readonly toDecide?: string | undefined;
      readonly server?: undefined | {
        readonly workload: string;
        readonly container: string;
      };
      readonly alternatives?: ReadonlyArray<{
        readonly id: string;
        readonly explanation: string;
        readonly fix: {
          readonly summary: string;
          readonly snippet?: undefined | {
            readonly language: "go" | "java" | "javascript" | "python" | "redis.conf" | "sentinel.conf" | "shell" | "yaml";
            readonly text: string;
          };
          readonly place?: undefined | {
            readonly object: string;
            readonly file?: string | undefined;
            readonly line?: number | undefined;
            readonly template?: string | undefined;
            readonly value?: string | undefined;
          };
          readonly remedy?: undefined | {
            readonly id: string;
            readonly servers: ReadonlyArray<{
              readonly workload: string;
              readonly container: string;
            }>;
            readonly otherwise?: string | undefined;
          };
          readonly withheld?: "broken-part" | "dependent" | "in-force" | "refuted" | "unknown-cause" | "version" | undefined;
        };
      }> | undefined;
    };
    readonly why?: string | undefined;
    readonly explanation?: string | undefined;
    readonly fix?: undefined | {
      readonly summary: string;
      readonly snippet?: undefined | {
        readonly language: "go" | "java" | "javascript" | "python" | "redis.conf" | "sentinel.conf" | "shell" | "yaml";
        readonly text: string;
      };
      readonly place?: undefined | {
        readonly object: string;
        readonly file?: string | undefined;
        readonly line?: number | undefined;
        readonly template?: string | undefined;
        readonly value?: string | undefined;
      };
      readonly remedy?: undefined | {
        readonly id: string;
        readonly servers: ReadonlyArray<{
          readonly workload: string;
          readonly container: string;
        }>;
        readonly otherwise?: string | undefined;
      };
      readonly withheld?: "broken-part" | "dependent" | "in-force" | "refuted" | "unknown-cause" | "version" | undefined;
    };
    readonly note?: string | undefined;
    readonly adjustments?: ReadonlyArray<{
      readonly step: "claims" | "earlier-damage" | "expected-failure" | "host-stall" | "missing-evidence" | "refused-connection" | "repeat" | "snapshot-changes";
      readonly from: "excused" | "fail" | "inconclusive" | "pass" | "superseded";
      readonly to: "excused" | "fail" | "inconclusive" | "pass" | "superseded";
    }> | undefined;
    readonly contradiction?: "possible" | "sure" | undefined;
    readonly dataLoss?: "allowed" | "unexplained" | undefined;
    readonly failsForLoss?: boolean | undefined;
    readonly neededBudgetMs?: number | undefined;
    readonly unanswered?: boolean | undefined;
    readonly starved?: boolean | undefined;
    readonly decidedBy?: string | undefined;
    readonly expectedRed?: boolean | undefined;
    readonly asPlanned?: boolean | undefined;
  };
  /** Left out unless the runs of both sides had a fault. */
  readonly failover?: undefined | {
    /** The write outage of one deletion of the master on each side; null without a deletion. */
    readonly baseOutageMs: null | number;
    readonly outageMs: null | number;
    /** The findings of `failover-regressed`. */
    readonly regressions: ReadonlyArray<{
      readonly kind: "further-symptom" | "grace-used-up" | "handover-gone" | "hook-fails" | "loss-larger" | "outage-longer" | "rule-broken" | "safeguard-removed";
      /** With `rule-broken`: the lint rule. */
      readonly rule?: string | undefined;
      readonly message: string;
      /** Whether noise cannot explain it. */
      readonly isSure: boolean;
      /** The changed line that most likely causes it. */
      readonly place?: undefined | {
        readonly object: string;
        readonly file?: string | undefined;
        readonly line?: number | undefined;
        readonly template?: string | undefined;
        readonly value?: string | undefined;
      };
      readonly blocks: boolean;
      readonly isWaived: boolean;
    }>;
  };
  /** The ids of the runs' warnings that the base has too. */
  readonly warningsOfBase: ReadonlyArray<string>;
  readonly notes: ReadonlyArray<{
    readonly level: "notice" | "warning";
    readonly title: string;
    readonly text: string;
    readonly file?: string | undefined;
    readonly isWaiver?: true | undefined;
    /** A check failed, and fails in the base too. */
    readonly isOldDefect?: true | undefined;
    /** Whether a part of the change went untested. */
    readonly isGap?: true | undefined;
    /** The stage that was skipped. */
    readonly stage?: string | undefined;
    /** The text may quote an input with a secret, which a CI system masks in no file. */
    readonly quotesInput?: true | undefined;
  }>;
  readonly waysThrough: ReadonlyArray<{
    readonly text: string;
    readonly snippet?: undefined | {
      readonly language: "go" | "java" | "javascript" | "python" | "redis.conf" | "sentinel.conf" | "shell" | "yaml";
      readonly text: string;
    };
    readonly place?: undefined | {
      readonly object: string;
      readonly file?: string | undefined;
      readonly line?: number | undefined;
      readonly template?: string | undefined;
      readonly value?: string | undefined;
    };
  }>;
  /** The path of index.html, if the check left a report. */
  readonly page?: string | undefined;
};

/** The base class of this tool's errors. A message says what was tried, on what, what was expected, what happened, and the next step. The original error is the `cause`. */
export declare class ChaosError extends Error {
  constructor(message?: string | undefined, options?: {
    readonly subjects?: ReadonlyArray<{
      readonly kind: string;
      readonly name: string;
    }> | undefined;
    readonly cause?: unknown;
  });
  /** The objects that did not start or were refused; empty for other errors. */
  readonly subjects: ReadonlyArray<{
    readonly kind: string;
    readonly name: string;
  }>;
}

export type CheckId = "app-consumers-resume" | "app-survives" | "auth-enforced" | "backup-restored" | "client-survives" | "consumers-resume" | "counter-continuity" | "data-kept" | "endpoint-follows-master" | "expected-failure" | "fault-landed" | "identity-kept" | "ip-rewrite" | "jobs-done" | "jobs-processed" | "linearizable" | "load-sufficient" | "locks-exclusive" | "metrics" | "no-duplicates" | "no-ghosts" | "one-owner" | "outage-within-budget" | "probe-recovers" | "promotion" | "replica-eligible" | "replication-restored" | "routes-kept" | "sentinels-agree" | "service-keeps-master" | "settings-applied" | "single-master" | "slots-covered" | "subscribers-resume" | "topology-converged" | "topology-formed" | "upgrade-accepted" | "work-resumes";

/** The result of one check. */
export type CheckResult = {
  readonly id: CheckId;
  readonly verdict: "fail" | "inconclusive" | "pass";
  readonly expected: string;
  readonly observed: string;
  readonly headline?: string | undefined;
  readonly evidence: ReadonlyArray<string>;
  readonly seen?: ReadonlyArray<string> | undefined;
  readonly diagnostics?: ReadonlyArray<{
    readonly kind: "address" | "blocked" | "errors" | "exit" | "expected" | "load" | "manager" | "repeated" | "sync";
    readonly summary: string;
    readonly lines: ReadonlyArray<string>;
  }> | undefined;
  readonly faultId?: string | undefined;
  readonly faultIds?: ReadonlyArray<string> | undefined;
  readonly isTemporary?: boolean | undefined;
  readonly isDown?: boolean | undefined;
  readonly client?: string | undefined;
  readonly probe?: string | undefined;
  readonly subjects?: ReadonlyArray<{
    readonly kind: "channel" | "group" | "page" | "probe" | "worker" | "workload";
    readonly name: string;
  }> | undefined;
  readonly doubt?: "ambiguous" | "election" | "stall" | "unobserved" | undefined;
  readonly cause?: undefined | {
    readonly id: string;
    readonly confidence?: "guess" | "shown" | undefined;
    readonly isGeneral?: boolean | undefined;
    readonly toDecide?: string | undefined;
    readonly server?: undefined | {
      readonly workload: string;
      readonly container: string;
    };
    readonly alternatives?: ReadonlyArray<{
      readonly id: string;
      readonly explanation: string;
      readonly fix: {
        readonly summary: string;
        readonly snippet?: undefined | {
          readonly language: "go" | "java" | "javascript" | "python" | "redis.conf" | "sentinel.conf" | "shell" | "yaml";
          readonly text: string;
        };
        readonly place?: undefined | {
          readonly object: string;
          readonly file?: string | undefined;
          readonly line?: number | undefined;
          readonly template?: string | undefined;
          readonly value?: string | undefined;
        };
        readonly remedy?: undefined | {
          readonly id: string;
          readonly servers: ReadonlyArray<{
            readonly workload: string;
            readonly container: string;
          }>;
          readonly otherwise?: string | undefined;
        };
        readonly withheld?: "broken-part" | "dependent" | "in-force" | "refuted" | "unknown-cause" | "version" | undefined;
      };
    }> | undefined;
  };
  readonly why?: string | undefined;
  readonly explanation?: string | undefined;
  readonly fix?: undefined | {
    readonly summary: string;
    readonly snippet?: undefined | {
      readonly language: "go" | "java" | "javascript" | "python" | "redis.conf" | "sentinel.conf" | "shell" | "yaml";
      readonly text: string;
    };
    readonly place?: undefined | {
      readonly object: string;
      readonly file?: string | undefined;
      readonly line?: number | undefined;
      readonly template?: string | undefined;
      readonly value?: string | undefined;
    };
    readonly remedy?: undefined | {
      readonly id: string;
      readonly servers: ReadonlyArray<{
        readonly workload: string;
        readonly container: string;
      }>;
      readonly otherwise?: string | undefined;
    };
    readonly withheld?: "broken-part" | "dependent" | "in-force" | "refuted" | "unknown-cause" | "version" | undefined;
  };
  readonly note?: string | undefined;
  readonly adjustments?: ReadonlyArray<{
    readonly step: "claims" | "earlier-damage" | "expected-failure" | "host-stall" | "missing-evidence" | "refused-connection" | "repeat" | "snapshot-changes";
    readonly from: "excused" | "fail" | "inconclusive" | "pass" | "superseded";
    readonly to: "excused" | "fail" | "inconclusive" | "pass" | "superseded";
  }> | undefined;
  readonly contradiction?: "possible" | "sure" | undefined;
  readonly dataLoss?: "allowed" | "unexplained" | undefined;
  readonly failsForLoss?: boolean | undefined;
  readonly neededBudgetMs?: number | undefined;
  readonly unanswered?: boolean | undefined;
  readonly starved?: boolean | undefined;
  readonly decidedBy?: string | undefined;
  readonly expectedRed?: boolean | undefined;
  readonly asPlanned?: boolean | undefined;
};

/** What `fix --base` prints with `--json`, and writes to cure.json. */
export type CureResult = {
  /** `cured-on-install`: a fresh install passes, but the rollout is untested or needs steps. */
  readonly answer: "cured" | "cured-on-install" | "not-cured" | "not-shown";
  /** Decides the exit code. */
  readonly verdict: Verdict;
  readonly reason: string;
  /** The plan's `setup.assumes`. */
  readonly assumes?: ReadonlyArray<string> | undefined;
  readonly objections: ReadonlyArray<{
    /** `KIND:SUBJECT` */
    readonly name: string;
    readonly message: string;
    readonly place?: undefined | {
      readonly object: string;
      readonly file?: string | undefined;
      readonly line?: number | undefined;
      readonly template?: string | undefined;
      readonly value?: string | undefined;
    };
    readonly isAccepted: boolean;
  }>;
  readonly failures: ReadonlyArray<{
    readonly check: string;
    /** Null when the cause is unknown. */
    readonly cause: null | string;
    /** Only where the cause is a guess: what would decide. */
    readonly toDecide?: string | undefined;
    readonly message: string;
    /** `old` fails on both sides. `unchecked` failed in the base, and has not passed since. */
    readonly state: "gone" | "new" | "old" | "unchecked";
  }>;
  /** Of the fresh install with the edits; null without that run. */
  readonly faults: null | {
    readonly passed: number;
    readonly injected: number;
  };
  readonly differences: ReadonlyArray<{
    readonly field: string;
    /** Null on the side that lacks it. */
    readonly before: null | string;
    readonly after: null | string;
    readonly place: {
      readonly object: string;
      readonly file?: string | undefined;
      readonly line?: number | undefined;
      readonly template?: string | undefined;
      readonly value?: string | undefined;
    };
    /** It is one line of a script, or of another text that is no setting. */
    readonly isOfScript?: true | undefined;
  }>;
  readonly runs: ReadonlyArray<{
    /** `before`, `after`, `upgrade`, or the name of a control run. */
    readonly name: string;
    readonly reportDir: string;
    readonly verdict: Verdict;
    /** An earlier command made this run. */
    readonly isReused?: true | undefined;
    readonly takenOver?: undefined | {
      readonly id: string;
      readonly startedAt: string;
      readonly seed: number;
    };
  }>;
  readonly notes: ReadonlyArray<string>;
  /** The notes that warn of something. */
  readonly warnings: ReadonlyArray<string>;
  /** The path of the brief of the run that decided against the edits. */
  readonly brief: null | string;
  /** The path of index.html, if the answer left a report. */
  readonly page?: string | undefined;
};

export type EditsOptions = {
  /** The names of the objections that a person accepts. */
  readonly accept?: ReadonlyArray<string> | undefined;
  readonly provider?: "auto" | "embedded" | "kind" | "kubeconfig" | undefined;
  readonly fault?: "all-delete" | "all-delete-with-claims" | "all-reboot" | "all-sentinels-delete" | "blackhole" | "bus-partition" | "busy-script" | "container-restart" | "delay" | "delete-with-claim" | "disk-full" | "disk-stall" | "dns" | "failover" | "image-upgrade" | "late-master" | "long-outage" | "loss" | "master-delete" | "maxmemory" | "node-drain" | "node-stop" | "none" | "noop" | "operator-away" | "partition" | "partition-reset" | "pod-zero" | "power-loss" | "process-kill" | "process-pause" | "proxy-delete" | "replica-delete" | "reshard" | "reused-address" | "rolling-restart" | "scale" | "sentinel-delete" | "shard-delete" | "stall" | "start-without-dns" | "two-masters" | "upgrade" | "zone-outage" | undefined;
  readonly failovers?: number | undefined;
  /** Requests per second. */
  readonly rate?: number | undefined;
  readonly loss?: "any" | "strict" | "window" | undefined;
  /** A duration with its unit, such as `10s`. */
  readonly outageBudget?: string | undefined;
  readonly seed?: number | undefined;
  /** By default `report`. Runs at the same time need a folder each. */
  readonly reportDir?: string | undefined;
  /** Gets each line of progress. If it throws, the run is stopped. */
  readonly onProgress?: ((line: string) => void) | undefined;
  /** The path of a plan file, which the other options override. Without a set-up, the only plan. */
  readonly plan?: string | undefined;
  readonly topology?: "cluster" | "cluster-auth" | "cluster-dns" | "cluster-handover" | "cluster-hardened" | "cluster-tls" | "sentinel" | "sentinel-claims" | "sentinel-handover" | "sentinel-hardened" | "sentinel-proxy" | "standalone" | undefined;
  readonly manifests?: ReadonlyArray<string> | string | undefined;
  readonly chart?: string | undefined;
  readonly repo?: string | undefined;
  readonly chartVersion?: string | undefined;
  readonly values?: ReadonlyArray<string> | string | undefined;
  readonly set?: ReadonlyArray<string> | string | undefined;
  /** Any other flag of the plan, without its dashes: `{ 'node-timeout': '2s' }`. */
  readonly flags?: undefined | {
    readonly [key: string]: ReadonlyArray<string> | boolean | number | string | undefined;
  };
  /** Aborting it rejects the call with an InterruptedError; a run heals and cleans up first. */
  readonly signal?: AbortSignal | undefined;
  /** A folder with the base's files, or a Git revision whose merge base with HEAD is taken. */
  readonly base: string;
};

export type FaultName = "all-delete" | "all-delete-with-claims" | "all-reboot" | "all-sentinels-delete" | "blackhole" | "bus-partition" | "busy-script" | "container-restart" | "delay" | "delete-with-claim" | "disk-full" | "disk-stall" | "dns" | "failover" | "image-upgrade" | "late-master" | "long-outage" | "loss" | "master-delete" | "maxmemory" | "node-drain" | "node-stop" | "none" | "noop" | "operator-away" | "partition" | "partition-reset" | "pod-zero" | "power-loss" | "process-kill" | "process-pause" | "proxy-delete" | "replica-delete" | "reshard" | "reused-address" | "rolling-restart" | "scale" | "sentinel-delete" | "shard-delete" | "stall" | "start-without-dns" | "two-masters" | "upgrade" | "zone-outage";

export type FixOptions = {
  /** Edits the files, if the patch is verified and needs no migration. */
  readonly write?: boolean | undefined;
  /** Patches only lint's findings, and runs nothing. */
  readonly lintOnly?: boolean | undefined;
  /** Patches only these: `cure`, and the ids of lint rules, causes and warnings. */
  readonly only?: ReadonlyArray<string> | undefined;
  readonly provider?: "auto" | "embedded" | "kind" | "kubeconfig" | undefined;
  readonly fault?: "all-delete" | "all-delete-with-claims" | "all-reboot" | "all-sentinels-delete" | "blackhole" | "bus-partition" | "busy-script" | "container-restart" | "delay" | "delete-with-claim" | "disk-full" | "disk-stall" | "dns" | "failover" | "image-upgrade" | "late-master" | "long-outage" | "loss" | "master-delete" | "maxmemory" | "node-drain" | "node-stop" | "none" | "noop" | "operator-away" | "partition" | "partition-reset" | "pod-zero" | "power-loss" | "process-kill" | "process-pause" | "proxy-delete" | "replica-delete" | "reshard" | "reused-address" | "rolling-restart" | "scale" | "sentinel-delete" | "shard-delete" | "stall" | "start-without-dns" | "two-masters" | "upgrade" | "zone-outage" | undefined;
  readonly failovers?: number | undefined;
  /** Requests per second. */
  readonly rate?: number | undefined;
  readonly loss?: "any" | "strict" | "window" | undefined;
  /** A duration with its unit, such as `10s`. */
  readonly outageBudget?: string | undefined;
  readonly seed?: number | undefined;
  /** By default `report`. Runs at the same time need a folder each. */
  readonly reportDir?: string | undefined;
  /** Gets each line of progress. If it throws, the run is stopped. */
  readonly onProgress?: ((line: string) => void) | undefined;
  /** The path of a plan file, which the other options override. Without a set-up, the only plan. */
  readonly plan?: string | undefined;
  readonly topology?: "cluster" | "cluster-auth" | "cluster-dns" | "cluster-handover" | "cluster-hardened" | "cluster-tls" | "sentinel" | "sentinel-claims" | "sentinel-handover" | "sentinel-hardened" | "sentinel-proxy" | "standalone" | undefined;
  readonly manifests?: ReadonlyArray<string> | string | undefined;
  readonly chart?: string | undefined;
  readonly repo?: string | undefined;
  readonly chartVersion?: string | undefined;
  readonly values?: ReadonlyArray<string> | string | undefined;
  readonly set?: ReadonlyArray<string> | string | undefined;
  /** Any other flag of the plan, without its dashes: `{ 'node-timeout': '2s' }`. */
  readonly flags?: undefined | {
    readonly [key: string]: ReadonlyArray<string> | boolean | number | string | undefined;
  };
  /** Aborting it rejects the call with an InterruptedError; a run heals and cleans up first. */
  readonly signal?: AbortSignal | undefined;
};

/** What `fix --json` prints. */
export type FixResult = {
  /** The verdict on the patched set-up, which decides the exit code. */
  readonly verdict: Verdict;
  /** Why the patch is not verified, or why a run did not decide. */
  readonly reasons: ReadonlyArray<string>;
  /** The plan's `setup.assumes`. */
  readonly assumes?: ReadonlyArray<string> | undefined;
  readonly patch: null | {
    readonly path: string;
    /** The folder in which to run `git apply`. */
    readonly root: string;
    /** From that root. */
    readonly files: ReadonlyArray<string>;
    readonly diff: string;
    /** With migrations, this holds for a fresh install only. */
    readonly isVerified: boolean;
    /** The patch was seen to break something that works without it. */
    readonly isHarmful: boolean;
    /** Only for a refuted patch: the checks that it was made for, and that fail with it too. */
    readonly refutedBy?: ReadonlyArray<string> | undefined;
    readonly isWritten: boolean;
    /** Why `--write` changed no file. */
    readonly whyNotWritten?: string | undefined;
  };
  readonly cure: null | {
    readonly path: string;
    readonly files: ReadonlyArray<string>;
    readonly diff: string;
    /** The cure was run and verified without any hardening. */
    readonly isVerified: boolean;
    readonly needsMigration: boolean;
    /** The pods, storage and memory that it adds, one line each. */
    readonly costs: ReadonlyArray<string>;
  };
  /** What the owner should answer before reading the patch. */
  readonly questions: ReadonlyArray<string>;
  /** What `--only` named; null without that flag. */
  readonly only: ReadonlyArray<string> | null;
  readonly migrations: ReadonlyArray<{
    readonly reason: string;
    readonly steps: ReadonlyArray<string>;
  }>;
  readonly procedure: null | {
    /** The path of migration.md. */
    readonly path: string;
    readonly summary: string;
    /** False if no tested procedure fits; the steps then only take a backup. */
    readonly isTested: boolean;
  };
  readonly changes: ReadonlyArray<{
    readonly title: string;
    readonly workload: string;
    /** The change fixes a failed check or a lint error, or such a fix needs it. False for hardening. */
    readonly isCure: boolean;
    /** The findings that led to the change. */
    readonly findings: ReadonlyArray<{
      readonly source: "cause" | "lint" | "warning";
      readonly id: string;
      readonly message: string;
    }>;
    readonly places: ReadonlyArray<{
      readonly object: string;
      readonly file?: string | undefined;
      readonly line?: number | undefined;
      readonly template?: string | undefined;
      readonly value?: string | undefined;
    }>;
    /** Other effects on the servers' pods, and the other pods that the change restarts. */
    readonly sideEffects: ReadonlyArray<string>;
    /** Only for an edit of a shared base: the other overlays that it reaches, which no run tested. */
    readonly untestedOverlays?: ReadonlyArray<string> | undefined;
    /** What had the finding without the patch, and does not have it with the patch. */
    readonly provedBy: "lint" | "nothing" | "run";
    /** Empty without a run. */
    readonly settings: ReadonlyArray<{
      readonly name: string;
      readonly state: "confirmed" | "different" | "unconfirmed";
      /** What the servers said. */
      readonly evidence: string;
    }>;
  }>;
  /** Errors and failures first. */
  readonly left: ReadonlyArray<{
    readonly severity: Severity;
    /** The owner's question, or why there is no change. */
    readonly whyLeft?: string | undefined;
    /** For a cause: the containers that exited, with their decisive log lines. */
    readonly exits?: ReadonlyArray<{
      readonly kind: "address" | "blocked" | "errors" | "exit" | "expected" | "load" | "manager" | "repeated" | "sync";
      readonly summary: string;
      readonly lines: ReadonlyArray<string>;
    }> | undefined;
    /** Line numbers refer to the patched files. */
    readonly fix?: undefined | {
      readonly summary: string;
      readonly snippet?: undefined | {
        readonly language: "go" | "java" | "javascript" | "python" | "redis.conf" | "sentinel.conf" | "shell" | "yaml";
        readonly text: string;
      };
      readonly place?: undefined | {
        readonly object: string;
        readonly file?: string | undefined;
        readonly line?: number | undefined;
        readonly template?: string | undefined;
        readonly value?: string | undefined;
      };
      readonly remedy?: undefined | {
        readonly id: string;
        readonly servers: ReadonlyArray<{
          readonly workload: string;
          readonly container: string;
        }>;
        readonly otherwise?: string | undefined;
      };
      readonly withheld?: "broken-part" | "dependent" | "in-force" | "refuted" | "unknown-cause" | "version" | undefined;
    };
    readonly source: "cause" | "lint" | "warning";
    readonly id: string;
    readonly message: string;
  }>;
  readonly runs: ReadonlyArray<{
    /** `before`, `round-1` to `round-3`, `upgrade`, or the name of a control run. */
    readonly name: string;
    readonly reportDir: string;
    readonly verdict: Verdict;
    /** Worded as in the run's result. The run's report has the numbers. */
    readonly rto: string;
    readonly rpo: string;
    readonly takenOver?: undefined | {
      readonly id: string;
      readonly startedAt: string;
      readonly seed: number;
    };
  }>;
  /** Only where no cure was found. */
  readonly replacement?: undefined | {
    readonly path: string;
    /** The path of replacement-migration.md. */
    readonly migration: string;
    /** The report of that run. */
    readonly reportDir: string;
    /** What would lose data in the move. */
    readonly cautions: ReadonlyArray<string>;
    /** The objects to remove from the user's files, each as its kind and name. */
    readonly replaces: ReadonlyArray<string>;
    /** What the old set-up had, and the file lacks. */
    readonly dropped: ReadonlyArray<string>;
    /** The routes that did not work with the file. */
    readonly clients: ReadonlyArray<string>;
    readonly notes: ReadonlyArray<string>;
  };
  readonly notes: ReadonlyArray<string>;
  /** The path of index.html, which `--lint-only` does not write. */
  readonly page?: string | undefined;
};

/** A flag's value. A list stands for a repeated flag. */
export type FlagValue = ReadonlyArray<string> | boolean | number | string;

/** The cluster, an image, the disk or the tool itself failed: exit 3, never 1. */
export declare class InfrastructureError extends ChaosError {
  constructor(message?: string | undefined, options?: {
    readonly subjects?: ReadonlyArray<{
      readonly kind: string;
      readonly name: string;
    }> | undefined;
    readonly cause?: unknown;
  });
}

/** The user (or CI) asked us to stop: exit 130 once healed. */
export declare class InterruptedError extends ChaosError {
  constructor(message?: string | undefined, options?: {
    readonly subjects?: ReadonlyArray<{
      readonly kind: string;
      readonly name: string;
    }> | undefined;
    readonly cause?: unknown;
  });
}

export type LintFinding = {
  /** The id of the rule. */
  readonly id: string;
  readonly severity: Severity;
  /** The object's namespace, with `--live` and where the servers are in several. */
  readonly namespace?: string | undefined;
  readonly message: string;
  readonly fix: {
    readonly summary: string;
    readonly snippet?: undefined | {
      readonly language: "go" | "java" | "javascript" | "python" | "redis.conf" | "sentinel.conf" | "shell" | "yaml";
      readonly text: string;
    };
    readonly place: {
      readonly object: string;
      readonly file?: string | undefined;
      readonly line?: number | undefined;
      readonly template?: string | undefined;
      readonly value?: string | undefined;
    };
    readonly remedy?: undefined | {
      readonly id: string;
      readonly servers: ReadonlyArray<{
        readonly workload: string;
        readonly container: string;
      }>;
      readonly otherwise?: string | undefined;
    };
    readonly withheld?: "broken-part" | "dependent" | "in-force" | "refuted" | "unknown-cause" | "version" | undefined;
  };
  /** The command that would show the effect in a running set-up. */
  readonly confirm: string;
  /** For a client, a directive or an advisory rule, in a comparison: whether the first release lacks it. */
  readonly isNew?: boolean | undefined;
  /** The namespace that a client's host newly names, and that no object of the release has. */
  readonly unknownNamespace?: string | undefined;
  /** With a base: an error of a server that the base has too. */
  readonly isOldError?: true | undefined;
};

/** What `lint --json` prints. */
export type LintResult = {
  readonly servers: ReadonlyArray<{
    /** `StatefulSet redis` */
    readonly workload: string;
    /** As for a finding. */
    readonly namespace?: string | undefined;
    readonly container: string;
    readonly kind: "data" | "sentinel";
    /** Its configuration comes from where the manifests do not show it, so most rules say nothing. */
    readonly settingsHidden: boolean;
  }>;
  /** Errors first, then by file and line. */
  readonly findings: ReadonlyArray<LintFinding>;
  /** The findings that an annotation suppresses. */
  readonly suppressed: ReadonlyArray<LintFinding>;
  /** What `--only-redis` left out, unsupported servers and hidden variables; one line each. */
  readonly notes?: ReadonlyArray<string> | undefined;
  /** With `--state-only`: how many findings on the design were left out. */
  readonly adviceCount?: number | undefined;
  /** The plan's `setup.assumes`. */
  readonly assumes?: ReadonlyArray<string> | undefined;
  /** No source was named, so the default shipped manifests were read. */
  readonly isDefaultSource?: true | undefined;
};

/** Each option is the flag of its name. */
export type LiveOptions = {
  readonly kubeconfig?: string | undefined;
  readonly context?: string | undefined;
  readonly namespace?: string | undefined;
  readonly selector?: string | undefined;
  readonly auth?: string | undefined;
  readonly authUser?: string | undefined;
  readonly sentinelAuth?: string | undefined;
  readonly stateOnly?: boolean | undefined;
  /** Aborting it rejects the call with an InterruptedError; a run heals and cleans up first. */
  readonly signal?: AbortSignal | undefined;
};

/** What `lint --live --json` prints. */
export type LiveResult = {
  readonly context: string;
  readonly redises: ReadonlyArray<{
    readonly namespace: string;
    /** `StatefulSet redis`; those of the data servers come first. */
    readonly workloads: ReadonlyArray<string>;
    /** Null when its pods have no label of their own. */
    readonly selector: null | string;
    /** `RedisFailover cache`; null without an operator. */
    readonly operatorResource: null | string;
    readonly topology: "cluster" | "replication" | "sentinel" | "standalone" | "unknown";
    readonly dataServers: number;
    readonly sentinels: number;
    /** Of all masters together; null when unread. */
    readonly dataBytes: null | number;
    /** The sum of each master's maxmemory or memory limit, whichever is lower; null without one. */
    readonly limitBytes: null | number;
    /** Null when unread. The workload is null for the addresses of no known pod. */
    readonly clients: ReadonlyArray<{
      readonly workload: null | {
        readonly kind: string;
        readonly name: string;
        readonly namespace: string;
      };
      readonly connections: number;
    }> | null;
    readonly failover: {
      readonly answer: "no" | "none" | "not-judged" | "unread" | "yes";
      /** Null for `yes`. */
      readonly reason: null | string;
      /** The steps of a write that a `yes` does not cover. Left out if there is none. */
      readonly notJudged?: ReadonlyArray<string> | undefined;
    };
    /** Whether one of its workloads has not yet replaced all pods of an earlier revision. */
    readonly rolling: boolean;
    /** The command that writes a plan to rehearse a failover on a copy. */
    readonly rehearse: string;
  }>;
  readonly servers: ReadonlyArray<{
    /** `StatefulSet redis` */
    readonly workload: string;
    /** As for a finding. */
    readonly namespace?: string | undefined;
    readonly container: string;
    readonly kind: "data" | "sentinel";
    /** Its configuration comes from where the manifests do not show it, so most rules say nothing. */
    readonly settingsHidden: boolean;
  }>;
  /** Errors first, then by file and line. */
  readonly findings: ReadonlyArray<LintFinding>;
  /** The findings that an annotation suppresses. */
  readonly suppressed: ReadonlyArray<LintFinding>;
  /** What `--only-redis` left out, unsupported servers and hidden variables; one line each. */
  readonly notes?: ReadonlyArray<string> | undefined;
  /** With `--state-only`: how many findings on the design were left out. */
  readonly adviceCount?: number | undefined;
  /** The plan's `setup.assumes`. */
  readonly assumes?: ReadonlyArray<string> | undefined;
  /** No source was named, so the default shipped manifests were read. */
  readonly isDefaultSource?: true | undefined;
};

/** A place in a user's file; line and column count from 1. */
export type Position = {
  readonly file: string;
  readonly line: number;
  readonly column: number;
};

/** The content of report.json. Its fields are declared and described in `schema/`. */
export type Report = {
  readonly tool: {
    readonly version: string;
    readonly checks?: ReadonlyArray<CheckId> | undefined;
  };
  readonly run: {
    readonly id: string;
    readonly seed: number;
    readonly startedAt: string;
    readonly wallMs: number;
  };
  readonly environment: {
    readonly provider: "embedded" | "kind" | "kubeconfig";
    readonly kubernetes: string;
    readonly redis: string;
    readonly topology: "cluster" | "cluster-auth" | "cluster-dns" | "cluster-handover" | "cluster-hardened" | "cluster-tls" | "sentinel" | "sentinel-claims" | "sentinel-handover" | "sentinel-hardened" | "sentinel-proxy" | "standalone" | "unknown";
    readonly charts?: ReadonlyArray<{
      readonly name: string;
      readonly version: string;
      readonly appVersion: null | string;
      readonly release: string;
    }> | undefined;
    readonly images?: ReadonlyArray<string> | undefined;
    readonly manifests?: ReadonlyArray<{
      readonly object: string;
      readonly sha256: string;
    }> | undefined;
    readonly fidelity: ReadonlyArray<string>;
    readonly gaps?: ReadonlyArray<string> | undefined;
    readonly standIns?: ReadonlyArray<{
      readonly kind: "node-label" | "secret" | "storage-class";
      readonly name: string;
      readonly text: string;
    }> | undefined;
    readonly claimStandIns?: ReadonlyArray<{
      readonly kind: "claim";
      readonly name: string;
      readonly text: string;
    }> | undefined;
    readonly replacedImages?: ReadonlyArray<{
      readonly image: string;
      readonly original: string;
      readonly reason: "denied" | "no-address" | "no-registry" | "not-found";
    }> | undefined;
    readonly secondRun?: "early-probes" | "host-stall" | undefined;
    readonly loweredRequests?: string | undefined;
    readonly redisService?: undefined | {
      readonly name: string;
      readonly port: number;
      readonly reason: string;
      readonly others?: ReadonlyArray<string> | undefined;
      readonly overSentinels?: boolean | undefined;
    };
    readonly host: {
      readonly platform: string;
      readonly cpus: number;
      readonly node: string;
      readonly stalledShare?: number | undefined;
    };
    readonly clockErrorMs: null | number;
  };
  readonly verdict: "error" | "fail" | "inconclusive" | "pass";
  readonly reasons: ReadonlyArray<string>;
  readonly checks: ReadonlyArray<CheckResult>;
  readonly superseded?: ReadonlyArray<CheckResult> | undefined;
  readonly notJudged?: ReadonlyArray<{
    readonly type: "back-off" | "channel-replaced" | "displaced" | "down-before" | "evicted-keys" | "existing" | "idle-job" | "keys-in-use" | "loss-allowed" | "loss-of-base" | "no-baseline" | "other-shard" | "redis-down" | "route-excused" | "route-login" | "route-policy" | "route-unknown" | "route-untimed" | "stand-in-input" | "stand-in-password" | "transient-keys" | "unclaimed-loss" | "undeclared" | "unknown-flag" | "unread-data" | "unrelated" | "unrelated-down" | "unwatched" | "upgraded" | "work-unseen";
    readonly check: CheckId;
    readonly subject: {
      readonly kind: "address" | "channel" | "data" | "group" | "page" | "probe" | "worker" | "workload";
      readonly name: string;
    };
    readonly reason: string;
    readonly bound: string;
    readonly faultIds: ReadonlyArray<string>;
  }> | undefined;
  readonly faults: ReadonlyArray<{
    readonly id: string;
    readonly repeats?: string | undefined;
    readonly untimed?: boolean | undefined;
    readonly name: FaultName;
    readonly hold: "auto" | "none";
    readonly target: {
      readonly pod: string;
      readonly uid: string;
      readonly container?: string | undefined;
      readonly server?: string | undefined;
      readonly shard?: null | string | undefined;
      readonly members?: ReadonlyArray<string> | undefined;
      readonly runId?: string | undefined;
      readonly nodeId: null | string;
      readonly ip: string;
      readonly role: "master" | "proxy" | "sentinel" | "slave";
      readonly slots: ReadonlyArray<string> | null;
    };
    readonly zone?: string | undefined;
    readonly mode: "drifted" | "promoted" | "restarted" | "unrecovered" | "wiped";
    readonly joint?: boolean | undefined;
    readonly handover?: boolean | undefined;
    readonly missedHandover?: boolean | undefined;
    readonly return?: undefined | {
      readonly when: "after-election" | "before-election" | "during-election";
      readonly planned?: "after-election" | "before-election" | "during-election" | undefined;
      readonly aim?: "handover" | "hit" | "missed" | "too-slow" | "waited" | undefined;
      readonly afterMs: number;
      readonly asMaster: boolean;
      readonly isRaceOpen: boolean;
    };
    readonly isRaceOpen?: boolean | undefined;
    readonly missed?: boolean | undefined;
    readonly podsDown?: number | undefined;
    readonly removed?: boolean | undefined;
    readonly timeline: {
      readonly injectedMs: null | number;
      readonly lastAckMs: null | number;
      readonly stoppedMs: null | number;
      readonly suspectedMs: null | number;
      readonly failedMs: null | number;
      readonly promotedMs: null | number;
      readonly switchedMs: null | number;
      readonly firstAckMs: null | number;
      readonly firstOkMs: null | number;
      readonly endpointMs: null | number;
      readonly podReadyMs: null | number;
      readonly redundantMs: null | number;
    };
    readonly releasedMs?: number | undefined;
    readonly counter?: undefined | {
      readonly key: string;
      readonly before: {
        readonly value: number;
        readonly pod?: string | undefined;
      };
      readonly after: {
        readonly value: number;
        readonly pod?: string | undefined;
      };
    };
    readonly fullSyncs?: undefined | {
      readonly master: string;
      readonly count: number;
    };
    readonly outageMs?: number | undefined;
    readonly survivingGap?: undefined | {
      readonly key: null | string;
      readonly fromMs: number;
      readonly ms: number;
      readonly lost: number;
      readonly ended: boolean;
    };
    readonly impact?: undefined | {
      readonly lostWrites: null | number;
      readonly outageMs: number;
      readonly heldMs?: number | undefined;
      readonly isOngoing?: boolean | undefined;
    };
    readonly dose?: undefined | {
      readonly durationMs: number;
      readonly strength?: string | undefined;
      readonly baseline: {
        readonly requests: number;
        readonly acknowledged: number;
        readonly p50Us: null | number;
        readonly p99Us: null | number;
      };
      readonly during: {
        readonly requests: number;
        readonly acknowledged: number;
        readonly p50Us: null | number;
        readonly p99Us: null | number;
      };
    };
    readonly rpo?: undefined | {
      readonly lost: null | number;
      readonly measuredMs: null | number;
      readonly promisedMs: null | number;
      readonly promise: string;
    };
    readonly writeFence?: undefined | {
      readonly setting: "cluster-node-timeout" | "min-replicas-max-lag";
      readonly ms?: null | number | undefined;
    };
    readonly predictedMs: null | {
      readonly lowMs: number;
      readonly highMs: number;
    };
    readonly oldIp: null | string;
    readonly newIp: null | string;
    readonly verdict?: "fail" | "inconclusive" | "pass" | undefined;
    readonly draws?: ReadonlyArray<{
      readonly of: string;
      readonly among: ReadonlyArray<string>;
      readonly drawn: string;
    }> | undefined;
  }>;
  readonly operations: {
    readonly longestOutageMs: null | number;
    readonly longestSurvivingGap?: undefined | {
      readonly key: null | string;
      readonly fromMs: number;
      readonly ms: number;
      readonly lost: number;
      readonly ended: boolean;
      readonly lossesKnown: boolean;
      readonly heldMs?: number | undefined;
    };
    readonly outageBudget?: undefined | {
      readonly ms: null | number;
      readonly parts?: ReadonlyArray<{
        readonly name: string;
        readonly ms: number;
      }> | undefined;
      readonly afterRefusal?: boolean | undefined;
      readonly countedMs?: number | undefined;
    };
    readonly attempted: number;
    readonly ok: number;
    readonly rejected: number;
    readonly indeterminate: number;
    readonly lost: number;
    readonly lostExact?: boolean | undefined;
    readonly phantom: number;
    readonly duplicate: number;
    readonly duplicateExact?: boolean | undefined;
    readonly stale: number;
    readonly finalCounter: null | number;
    readonly latencyUs: {
      readonly p50: null | number;
      readonly p95: null | number;
      readonly p99: null | number;
      readonly max: null | number;
    };
    readonly jobs?: undefined | {
      readonly processed: number;
      readonly redelivered: number;
      readonly unprocessed: number;
      readonly longestPauseMs: null | number;
    };
    readonly missedMessages?: number | undefined;
    readonly generators?: undefined | {
      readonly count: number;
      readonly clockErrorMs: number;
      readonly lost: number;
      readonly unreported: number;
    };
  };
  readonly attempts?: undefined | {
    readonly marks: ReadonlyArray<{
      readonly faultId: string;
      readonly stalled: boolean;
    }>;
    readonly marked: {
      readonly longestOutageMs: null | number;
      readonly longestSurvivingGap?: undefined | {
        readonly key: null | string;
        readonly fromMs: number;
        readonly ms: number;
        readonly lost: number;
        readonly ended: boolean;
        readonly lossesKnown: boolean;
        readonly heldMs?: number | undefined;
      };
      readonly outageBudget?: undefined | {
        readonly ms: null | number;
        readonly parts?: ReadonlyArray<{
          readonly name: string;
          readonly ms: number;
        }> | undefined;
        readonly afterRefusal?: boolean | undefined;
        readonly countedMs?: number | undefined;
      };
      readonly probes: ReadonlyArray<{
        readonly name: string;
        readonly target: string;
        readonly verdict: "fail" | "inconclusive" | "pass";
        readonly excused?: boolean | undefined;
        readonly reason: string;
        readonly faultId?: string | undefined;
        readonly outageMs: null | number;
        readonly outageAtMostMs: null | number;
        readonly usesRedis?: boolean | undefined;
        readonly intermittent?: boolean | undefined;
        readonly budgetMs: null | number;
        readonly afterRedis?: boolean | undefined;
        readonly redisOutageMs: null | number;
        readonly statuses?: ReadonlyArray<number> | undefined;
        readonly pods?: ReadonlyArray<string> | undefined;
        readonly lastError?: string | undefined;
      }>;
      readonly workloads: ReadonlyArray<{
        readonly name: string;
        readonly verdict: "fail" | "inconclusive" | "pass" | null;
        readonly reason: string;
        readonly exits: number;
        readonly notReadyMs: null | number;
        readonly outageMs?: number | undefined;
        readonly usesRedis?: boolean | undefined;
        readonly job?: "complete" | "failed" | "running" | "suspended" | undefined;
        readonly connection?: undefined | {
          readonly state: "missing" | "not-applicable" | "reached" | "unknown";
          readonly text: string;
        };
      }>;
    };
    readonly unmarked: {
      readonly longestOutageMs: null | number;
      readonly longestSurvivingGap?: undefined | {
        readonly key: null | string;
        readonly fromMs: number;
        readonly ms: number;
        readonly lost: number;
        readonly ended: boolean;
        readonly lossesKnown: boolean;
        readonly heldMs?: number | undefined;
      };
      readonly outageBudget?: undefined | {
        readonly ms: null | number;
        readonly parts?: ReadonlyArray<{
          readonly name: string;
          readonly ms: number;
        }> | undefined;
        readonly afterRefusal?: boolean | undefined;
        readonly countedMs?: number | undefined;
      };
      readonly probes: ReadonlyArray<{
        readonly name: string;
        readonly target: string;
        readonly verdict: "fail" | "inconclusive" | "pass";
        readonly excused?: boolean | undefined;
        readonly reason: string;
        readonly faultId?: string | undefined;
        readonly outageMs: null | number;
        readonly outageAtMostMs: null | number;
        readonly usesRedis?: boolean | undefined;
        readonly intermittent?: boolean | undefined;
        readonly budgetMs: null | number;
        readonly afterRedis?: boolean | undefined;
        readonly redisOutageMs: null | number;
        readonly statuses?: ReadonlyArray<number> | undefined;
        readonly pods?: ReadonlyArray<string> | undefined;
        readonly lastError?: string | undefined;
      }>;
      readonly workloads: ReadonlyArray<{
        readonly name: string;
        readonly verdict: "fail" | "inconclusive" | "pass" | null;
        readonly reason: string;
        readonly exits: number;
        readonly notReadyMs: null | number;
        readonly outageMs?: number | undefined;
        readonly usesRedis?: boolean | undefined;
        readonly job?: "complete" | "failed" | "running" | "suspended" | undefined;
        readonly connection?: undefined | {
          readonly state: "missing" | "not-applicable" | "reached" | "unknown";
          readonly text: string;
        };
      }>;
    };
  };
  readonly warnings?: ReadonlyArray<Warning> | undefined;
  readonly schemaVersion: 1;
  readonly plan: {
    readonly provider: {
      readonly name: "auto" | "embedded" | "kind" | "kubeconfig";
      readonly nodes: number;
      readonly singleNode?: boolean | undefined;
      readonly zones?: number | undefined;
      readonly notReadyAfterMs: null | number;
      readonly evictAfterMs: null | number;
      readonly nodeImage: null | string;
      readonly kindVersion: null | string;
      readonly reuseCluster?: string | undefined;
      readonly confine?: boolean | undefined;
      readonly kubeconfig: null | string;
      readonly context: null | string;
      readonly allowContext: null | string;
      readonly namespace: null | string;
      readonly loadImages: ReadonlyArray<string>;
      readonly expose?: ReadonlyArray<"app" | "hosts" | "redis"> | undefined;
      readonly sourceRanges?: ReadonlyArray<string> | undefined;
      readonly serviceAnnotations?: ReadonlyArray<string> | undefined;
      readonly podPatch?: string | undefined;
    };
    readonly setup: {
      readonly repo?: string | undefined;
      readonly chartVersion?: string | undefined;
      readonly set?: ReadonlyArray<string> | undefined;
      readonly setString?: ReadonlyArray<string> | undefined;
      readonly setFile?: ReadonlyArray<string> | undefined;
      readonly releaseName?: string | undefined;
      readonly topology: "cluster" | "cluster-auth" | "cluster-dns" | "cluster-handover" | "cluster-hardened" | "cluster-tls" | "sentinel" | "sentinel-claims" | "sentinel-handover" | "sentinel-hardened" | "sentinel-proxy" | "standalone" | null;
      readonly manifests: null | string;
      readonly render?: undefined | {
        readonly command: string;
        readonly watch: ReadonlyArray<string>;
        readonly sha256?: string | undefined;
        readonly folder?: string | undefined;
      };
      readonly runRender?: boolean | undefined;
      readonly assumes?: ReadonlyArray<string> | undefined;
      readonly chart: null | string;
      readonly values: ReadonlyArray<string>;
      readonly site?: string | undefined;
      readonly runHelmfile?: boolean | undefined;
      readonly helmfileEnvironment?: string | undefined;
      readonly onlyRedis?: boolean | undefined;
      readonly dropFields?: ReadonlyArray<string> | undefined;
      readonly include?: ReadonlyArray<string> | undefined;
      readonly exclude?: ReadonlyArray<string> | undefined;
      readonly mayLackExcluded?: boolean | undefined;
      readonly images: ReadonlyArray<{
        readonly from: string;
        readonly to: string;
      }>;
      readonly nodeTimeoutMs: null | number;
      readonly storageClass?: string | undefined;
      readonly form: "auto" | "self" | "tool";
      readonly clusterReplicas?: number | undefined;
      readonly auth: null | {
        readonly kind: "env";
        readonly variable: string;
      } | {
        readonly kind: "secret";
        readonly name: string;
        readonly key: string;
      };
      readonly authUser?: null | string | undefined;
      readonly sentinelAuth?: null | undefined | {
        readonly kind: "env";
        readonly variable: string;
      } | {
        readonly kind: "secret";
        readonly name: string;
        readonly key: string;
      };
      readonly foundLogin?: undefined | {
        readonly user: null | string;
        readonly servers: null | {
          readonly place: string;
          readonly index: number;
        };
        readonly sentinels: null | {
          readonly place: string;
          readonly index: number;
        };
        readonly sentinelUser?: string | undefined;
      };
      readonly tls?: null | undefined | {
        readonly kind: "auto";
      } | {
        readonly kind: "file";
        readonly path: string;
      } | {
        readonly kind: "secret";
        readonly name: string;
        readonly key: string;
      };
      readonly tlsClient?: null | undefined | {
        readonly kind: "file";
        readonly certificate: string;
        readonly key: string;
      } | {
        readonly kind: "secret";
        readonly name: string;
        readonly certificate: string;
        readonly key: string;
      };
      readonly selector: null | string;
      readonly container?: null | string | undefined;
      readonly port?: null | number | undefined;
      readonly existing?: boolean | undefined;
      readonly steps?: ReadonlyArray<{
        readonly repo?: string | undefined;
        readonly chartVersion?: string | undefined;
        readonly set?: ReadonlyArray<string> | undefined;
        readonly setString?: ReadonlyArray<string> | undefined;
        readonly setFile?: ReadonlyArray<string> | undefined;
        readonly releaseName?: string | undefined;
        readonly manifests?: string | undefined;
        readonly chart?: string | undefined;
        readonly command?: string | undefined;
        readonly namespace?: string | undefined;
        readonly values?: ReadonlyArray<string> | undefined;
        readonly waitFor?: ReadonlyArray<{
          readonly kind: string;
          readonly name: string;
          readonly condition: string;
        }> | undefined;
      }> | undefined;
      readonly drill?: undefined | {
        readonly held: ReadonlyArray<string>;
      };
    };
    readonly faults: {
      readonly name: FaultName;
      readonly hold: "auto" | "none";
      readonly awayMs: null | number;
      readonly graceSeconds: null | number;
      readonly failovers: null | number;
      readonly assertOnly: boolean;
      readonly claims: ReadonlyArray<"all" | "majority" | "one-pod" | "shard">;
      readonly target?: null | undefined | {
        readonly kind: "any-master";
      } | {
        readonly kind: "any-replica";
      } | {
        readonly kind: "each-master";
      } | {
        readonly kind: "master-of";
        readonly key: string;
      } | {
        readonly kind: "master-of-slot";
        readonly slot: number;
      } | {
        readonly kind: "pod";
        readonly name: string;
      } | {
        readonly kind: "random";
      } | {
        readonly kind: "replica-of";
        readonly key: string;
      } | {
        readonly kind: "replica-of-slot";
        readonly slot: number;
      } | {
        readonly kind: "sentinel";
      };
      readonly steps?: ReadonlyArray<{
        readonly fault: FaultName;
        readonly target: null | {
          readonly kind: "any-master";
        } | {
          readonly kind: "any-replica";
        } | {
          readonly kind: "each-master";
        } | {
          readonly kind: "master-of";
          readonly key: string;
        } | {
          readonly kind: "master-of-slot";
          readonly slot: number;
        } | {
          readonly kind: "pod";
          readonly name: string;
        } | {
          readonly kind: "random";
        } | {
          readonly kind: "replica-of";
          readonly key: string;
        } | {
          readonly kind: "replica-of-slot";
          readonly slot: number;
        } | {
          readonly kind: "sentinel";
        };
        readonly hold: "auto" | "none";
        readonly awayMs: null | number;
        readonly graceSeconds: null | number;
        readonly strength?: string | undefined;
        readonly durationMs?: number | undefined;
        readonly return?: "after-election" | "before-election" | "during-election" | undefined;
        readonly pauseMs: number;
        readonly mustFail: ReadonlyArray<CheckId>;
        readonly overlap?: boolean | undefined;
        readonly when?: "gone" | "promoted" | "returned" | undefined;
        readonly crash?: boolean | undefined;
        readonly forcesElection?: boolean | undefined;
        readonly byDefault?: boolean | undefined;
      }> | undefined;
      readonly repetitions?: number | undefined;
      readonly minutes?: null | number | undefined;
      readonly jitterMs?: number | undefined;
      readonly toImages?: ReadonlyArray<{
        readonly from: string;
        readonly to: string;
      }> | undefined;
      readonly toManifests?: string | undefined;
      readonly toChart?: string | undefined;
      readonly toChartVersion?: string | undefined;
      readonly toValues?: ReadonlyArray<string> | undefined;
      readonly toSet?: ReadonlyArray<string> | undefined;
      readonly toSteps?: ReadonlyArray<{
        readonly repo?: string | undefined;
        readonly chartVersion?: string | undefined;
        readonly set?: ReadonlyArray<string> | undefined;
        readonly setString?: ReadonlyArray<string> | undefined;
        readonly setFile?: ReadonlyArray<string> | undefined;
        readonly releaseName?: string | undefined;
        readonly manifests?: string | undefined;
        readonly chart?: string | undefined;
        readonly command?: string | undefined;
        readonly namespace?: string | undefined;
        readonly values?: ReadonlyArray<string> | undefined;
        readonly waitFor?: ReadonlyArray<{
          readonly kind: string;
          readonly name: string;
          readonly condition: string;
        }> | undefined;
      }> | undefined;
      readonly fromBase?: boolean | undefined;
      readonly isControl?: boolean | undefined;
      readonly endsAtFailureFrom?: number | undefined;
      readonly skipsOwnRestart?: boolean | undefined;
      readonly toRender?: undefined | {
        readonly command: string;
        readonly watch: ReadonlyArray<string>;
        readonly sha256?: string | undefined;
        readonly folder?: string | undefined;
      };
      readonly toLogin?: undefined | {
        readonly auth?: undefined | {
          readonly kind: "env";
          readonly variable: string;
        } | {
          readonly kind: "secret";
          readonly name: string;
          readonly key: string;
        };
        readonly authUser?: string | undefined;
        readonly sentinelAuth?: undefined | {
          readonly kind: "env";
          readonly variable: string;
        } | {
          readonly kind: "secret";
          readonly name: string;
          readonly key: string;
        };
        readonly foundLogin?: undefined | {
          readonly user: null | string;
          readonly servers: null | {
            readonly place: string;
            readonly index: number;
          };
          readonly sentinels: null | {
            readonly place: string;
            readonly index: number;
          };
          readonly sentinelUser?: string | undefined;
        };
      };
      readonly operator?: null | string | undefined;
      readonly backup?: string | undefined;
      readonly restore?: string | undefined;
      readonly named?: boolean | undefined;
      readonly attempts?: number | undefined;
      readonly crash?: boolean | undefined;
      readonly defaultCrash?: boolean | undefined;
      readonly defaultClaims?: boolean | undefined;
      readonly keepGoing?: boolean | undefined;
    };
    readonly load: {
      readonly workload?: "bullmq" | "counter" | "pubsub" | "queue" | undefined;
      readonly rate: number;
      readonly requestTimeoutMs: number;
      readonly maxInFlight: number;
      readonly service: null | string;
      readonly pattern: null | string;
      readonly port: null | string;
      readonly path: null | string;
      readonly key: null | string;
      readonly generators?: number | undefined;
      readonly through?: string | undefined;
      readonly waitReplicas?: number | undefined;
      readonly pods?: number | undefined;
      readonly clients?: ReadonlyArray<{
        readonly name: string;
        readonly tuned: boolean;
        readonly version?: string | undefined;
        readonly options?: undefined | {
          readonly [key: string]: unknown;
        };
        readonly informational?: boolean | undefined;
      }> | undefined;
      readonly dataBytes?: number | undefined;
      readonly dataChurn?: number | undefined;
    };
    readonly probes?: ReadonlyArray<{
      readonly name: string;
      readonly timeoutMs: number;
      readonly defaultTimeout?: boolean | undefined;
      readonly everyMs: number;
      readonly outageBudgetMs: null | number;
      readonly target: {
        readonly kind: "exec";
        /** `deployment/web`, with the kind in lower case. */
        readonly workload: string;
        /** Null: the pod's default container. */
        readonly container: null | string;
        readonly command: ReadonlyArray<string> | string;
      } | {
        readonly kind: "image";
        readonly image: string;
        readonly command: ReadonlyArray<string> | string;
      } | {
        readonly kind: "url";
        /** The URL's host: `web`, or a longer DNS name of that Service. */
        readonly service: string;
        /** Null: 80, or the Service's only port. */
        readonly port: null | number;
        /** Includes the query string. */
        readonly path: string;
        readonly method: string;
        /** The values and the body may be secrets. */
        readonly headers: {
          readonly [key: string]: string;
        };
        readonly body: null | string;
        /** Text that the response's body must contain. */
        readonly expect: null | string;
        /** The only status that is a success. */
        readonly status?: number | undefined;
      };
    }> | undefined;
    readonly assert: {
      readonly outageBudgetMs: null | number;
      readonly greenWithinMs?: null | number | undefined;
      readonly subscribers?: ReadonlyArray<string> | undefined;
      readonly projectToBytes?: number | undefined;
      readonly loss: "any" | "strict" | "window";
      readonly restoreLossMs?: number | undefined;
      readonly blockRegressions?: boolean | undefined;
      readonly acceptRegression?: string | undefined;
      readonly mustFail?: ReadonlyArray<CheckId> | undefined;
    };
    readonly seed: number;
    readonly reportDir: string;
    readonly compress?: boolean | undefined;
    readonly keep: "always" | "never" | "on-failure";
  };
  readonly faultList: {
    readonly steps: ReadonlyArray<{
      readonly fault: FaultName;
      readonly target: null | {
        readonly kind: "any-master";
      } | {
        readonly kind: "any-replica";
      } | {
        readonly kind: "each-master";
      } | {
        readonly kind: "master-of";
        readonly key: string;
      } | {
        readonly kind: "master-of-slot";
        readonly slot: number;
      } | {
        readonly kind: "pod";
        readonly name: string;
      } | {
        readonly kind: "random";
      } | {
        readonly kind: "replica-of";
        readonly key: string;
      } | {
        readonly kind: "replica-of-slot";
        readonly slot: number;
      } | {
        readonly kind: "sentinel";
      };
      readonly hold: "auto" | "none";
      readonly awayMs: null | number;
      readonly graceSeconds: null | number;
      readonly strength?: string | undefined;
      readonly durationMs?: number | undefined;
      readonly return?: "after-election" | "before-election" | "during-election" | undefined;
      readonly pauseMs: number;
      readonly mustFail: ReadonlyArray<CheckId>;
      readonly overlap?: boolean | undefined;
      readonly when?: "gone" | "promoted" | "returned" | undefined;
      readonly crash?: boolean | undefined;
      readonly forcesElection?: boolean | undefined;
      readonly byDefault?: boolean | undefined;
    }>;
    readonly repetitions: number;
    readonly minutes: null | number;
  };
  readonly data?: undefined | {
    readonly keys: number;
    readonly bytes: number;
    readonly churnedKeys?: number | undefined;
    readonly reason?: string | undefined;
  };
  readonly clients?: ReadonlyArray<{
    readonly outageMs: null | number;
    readonly redisOutageMs: null | number;
    readonly recovered: boolean | null;
    readonly healthyShardsStalled: boolean | null;
    readonly lost: null | number;
    readonly duplicates: null | number;
    readonly appliedLate: null | number;
    readonly id: string;
    readonly name: string;
    readonly version: string;
    readonly preset: "custom" | "defaults" | "tuned";
    readonly options: {
      readonly [key: string]: unknown;
    };
    readonly optionsCode?: undefined | {
      readonly language: "go" | "java" | "javascript" | "python" | "redis.conf" | "sentinel.conf" | "shell" | "yaml";
      readonly text: string;
    };
    readonly informational: boolean;
    readonly verdict: "fail" | "inconclusive" | "pass";
    readonly reason: string;
    readonly missedMessages?: number | undefined;
    readonly faults: ReadonlyArray<{
      readonly outageMs: null | number;
      readonly redisOutageMs: null | number;
      readonly recovered: boolean | null;
      readonly healthyShardsStalled: boolean | null;
      readonly lost: null | number;
      readonly duplicates: null | number;
      readonly appliedLate: null | number;
      readonly id: string;
      readonly name: string;
      readonly verdict: "fail" | "inconclusive" | "pass";
      readonly budgetMs: null | number;
      readonly consumerPauseMs?: number | undefined;
      readonly unprocessed?: number | undefined;
    }>;
    readonly topError: null | {
      readonly error: string;
      readonly count: number;
      readonly message: null | string;
    };
    readonly symptoms: ReadonlyArray<{
      readonly id: "consumer-stuck" | "dead-socket" | "offline-queue" | "retry-after-timeout" | "stale-slot-map" | "subscriber-not-listening";
      readonly evidence: string;
    }>;
    readonly advice?: string | undefined;
    readonly fix?: null | undefined | {
      readonly [key: string]: unknown;
    };
    readonly fixCode?: undefined | {
      readonly language: "go" | "java" | "javascript" | "python" | "redis.conf" | "sentinel.conf" | "shell" | "yaml";
      readonly text: string;
    };
  }> | undefined;
  readonly eventLines?: undefined | {
    readonly lines: number;
    readonly complete: boolean;
    readonly jobs: null | {
      readonly enqueued: number;
      readonly done: number;
      readonly notDone: number;
      readonly notDoneInLossWindow: number;
      readonly doneTwice: number;
    };
    readonly locks: null | {
      readonly grants: number;
      readonly overlaps: number;
    };
    readonly work: ReadonlyArray<{
      readonly workload: string;
      readonly role: "contender" | "producer" | "worker";
      readonly faultId: string;
      readonly verdict: "fail" | "inconclusive" | "pass";
      readonly outageMs: number;
      readonly waitedMs: null | number;
      readonly resumed: boolean;
      readonly redisOutageMs: number;
      readonly budgetMs: null | number;
    }>;
  };
  readonly workloads?: ReadonlyArray<{
    readonly name: string;
    readonly verdict: "fail" | "inconclusive" | "pass" | null;
    readonly reason: string;
    readonly exits: number;
    readonly notReadyMs: null | number;
    readonly outageMs?: number | undefined;
    readonly usesRedis?: boolean | undefined;
    readonly job?: "complete" | "failed" | "running" | "suspended" | undefined;
    readonly connection?: undefined | {
      readonly state: "missing" | "not-applicable" | "reached" | "unknown";
      readonly text: string;
    };
  }> | undefined;
  readonly routes?: ReadonlyArray<{
    readonly workload: string;
    readonly setting: string;
    readonly service: null | string;
    readonly isPlain: boolean;
    readonly isLoginAssumed: boolean;
    readonly needsClusterClient?: boolean | undefined;
    readonly unreadPolicies?: ReadonlyArray<string> | undefined;
    readonly before: "broken" | "reads" | "unknown" | "writes";
    readonly after: "broken" | "reads" | "unknown" | "writes" | null;
    readonly detail: string;
    readonly outage?: undefined | {
      readonly ms: number;
      readonly ended: boolean;
      readonly faultId: string;
    };
    readonly keptOutage?: undefined | {
      readonly ms: number;
      readonly ended: boolean;
      readonly faultId: string;
    };
    readonly budgetMs?: number | undefined;
    readonly isForWrites?: boolean | undefined;
  }> | undefined;
  readonly probes?: ReadonlyArray<{
    readonly name: string;
    readonly target: string;
    readonly verdict: "fail" | "inconclusive" | "pass";
    readonly excused?: boolean | undefined;
    readonly reason: string;
    readonly faultId?: string | undefined;
    readonly outageMs: null | number;
    readonly outageAtMostMs: null | number;
    readonly usesRedis?: boolean | undefined;
    readonly intermittent?: boolean | undefined;
    readonly budgetMs: null | number;
    readonly afterRedis?: boolean | undefined;
    readonly redisOutageMs: null | number;
    readonly statuses?: ReadonlyArray<number> | undefined;
    readonly pods?: ReadonlyArray<string> | undefined;
    readonly lastError?: string | undefined;
  }> | undefined;
  readonly statistics: null | {
    readonly confidence: number;
    readonly failovers: number;
    readonly superseded?: number | undefined;
    readonly untimed?: number | undefined;
    readonly red: {
      readonly count: number;
      readonly of: number;
      readonly upper: number;
    };
    readonly lossy: {
      readonly count: number;
      readonly of: number;
      readonly upper: number;
    };
    readonly outageMs: {
      readonly p50: null | {
        readonly value: number;
        readonly low: null | number;
        readonly high: null | number;
      };
      readonly p95: null | {
        readonly value: number;
        readonly low: null | number;
        readonly high: null | number;
      };
      readonly max: null | number;
    };
    readonly survivingGapMs?: undefined | {
      readonly p50: null | {
        readonly value: number;
        readonly low: null | number;
        readonly high: null | number;
      };
      readonly p95: null | {
        readonly value: number;
        readonly low: null | number;
        readonly high: null | number;
      };
      readonly max: null | number;
    };
    readonly stages?: ReadonlyArray<{
      readonly stage: "failed" | "promoted" | "served" | "silence" | "suspected";
      readonly count: number;
      readonly meanMs: number;
      readonly spreadMs: number;
      readonly trendMs: null | number;
    }> | undefined;
  };
  readonly trials: {
    readonly failovers: number;
    readonly superseded?: number | undefined;
    readonly red: {
      readonly count: number;
      readonly of: number;
    };
    readonly lossy: {
      readonly count: number;
      readonly of: number;
    };
    readonly outagesMs: ReadonlyArray<number>;
    readonly survivingGapsMs?: ReadonlyArray<number> | undefined;
    readonly stages?: ReadonlyArray<{
      readonly stage: "failed" | "promoted" | "served" | "silence" | "suspected";
      readonly samples: ReadonlyArray<{
        readonly number: number;
        readonly ms: number;
      }>;
      readonly mixed?: boolean | undefined;
    }> | undefined;
  };
  readonly beside?: null | undefined | {
    readonly graceful: {
      readonly faults: ReadonlyArray<FaultName>;
      readonly modes: ReadonlyArray<"drifted" | "promoted" | "restarted" | "unrecovered" | "wiped">;
      readonly count: number;
      readonly totalMs: null | number;
      readonly beforeMs: null | number;
      readonly farewellMs: null | number;
    };
    readonly abrupt: {
      readonly faults: ReadonlyArray<FaultName>;
      readonly modes: ReadonlyArray<"drifted" | "promoted" | "restarted" | "unrecovered" | "wiped">;
      readonly count: number;
      readonly totalMs: null | number;
      readonly beforeMs: null | number;
      readonly farewellMs: null | number;
    };
    readonly hooks: ReadonlyArray<string>;
    readonly hookMs: null | number;
  };
  readonly projection?: undefined | {
    readonly targetBytes: number;
    readonly measuredBytes: number;
    readonly shardBytes: number;
    readonly save: null | {
      readonly pod: string;
      readonly measuredBytes: number;
      readonly measuredMs: number;
      readonly fixedMs: number;
      readonly projectedMs: number;
    };
    readonly load: null | {
      readonly pod: string;
      readonly measuredBytes: number;
      readonly measuredMs: number;
      readonly fixedMs: number;
      readonly projectedMs: number;
    };
    readonly syncLoad: null | {
      readonly pod: string;
      readonly measuredBytes: number;
      readonly measuredMs: number;
      readonly fixedMs: number;
      readonly projectedMs: number;
    };
    readonly fullSync: null | {
      readonly pod: string;
      readonly measuredBytes: number;
      readonly measuredMs: number;
      readonly fixedMs: number;
      readonly projectedMs: number;
    };
    readonly residentBytes: null | number;
    readonly copyOnWriteBytes: null | number;
    readonly replicationBytesPerSecond: null | number;
    readonly busyHost: boolean;
    readonly unmeasured: ReadonlyArray<string>;
  };
  readonly patch?: undefined | {
    readonly file: string;
    readonly files: ReadonlyArray<string>;
    readonly diff?: string | undefined;
    readonly changes: ReadonlyArray<{
      readonly cause: string;
      readonly summary: string;
      readonly place?: undefined | {
        readonly object: string;
        readonly file?: string | undefined;
        readonly line?: number | undefined;
        readonly template?: string | undefined;
        readonly value?: string | undefined;
      };
      readonly snippet?: undefined | {
        readonly language: "go" | "java" | "javascript" | "python" | "redis.conf" | "sentinel.conf" | "shell" | "yaml";
        readonly text: string;
      };
    }>;
    readonly notAddressed?: ReadonlyArray<{
      readonly check: string;
      readonly cause?: string | undefined;
    }> | undefined;
    readonly migrations?: ReadonlyArray<{
      readonly reason: string;
      readonly steps: ReadonlyArray<string>;
    }> | undefined;
    readonly procedure?: undefined | {
      readonly file: string;
      readonly summary: string;
      readonly isTested: boolean;
    };
    readonly costs?: ReadonlyArray<string> | undefined;
    readonly verification?: undefined | {
      readonly verdict: "error" | "fail" | "inconclusive" | "pass";
      readonly reasons: ReadonlyArray<string>;
      readonly reportDir?: string | undefined;
    };
  };
  readonly untested?: ReadonlyArray<string> | undefined;
  readonly confinement?: undefined | {
    readonly confined: boolean;
    readonly gaps: ReadonlyArray<string>;
    readonly refused: ReadonlyArray<{
      readonly address: string;
      readonly pods: ReadonlyArray<string>;
    }>;
  };
  readonly unjudgedSettings?: ReadonlyArray<string> | undefined;
  readonly outsideMasters?: ReadonlyArray<string> | undefined;
  readonly leftOut?: string | undefined;
  readonly leftovers?: ReadonlyArray<string> | undefined;
  readonly notApplicable?: ReadonlyArray<CheckId> | undefined;
  readonly evidence: ReadonlyArray<{
    readonly file: string;
    readonly sha256: string;
  }>;
  readonly phases: ReadonlyArray<{
    readonly name: string;
    readonly beginMs: number;
    readonly endMs: number;
  }>;
  readonly time: {
    readonly redisMs: number;
    readonly windowsMs: number;
    readonly clusterMs: number;
    readonly toolMs: number;
  };
};

export type RunOptions = {
  readonly provider?: "auto" | "embedded" | "kind" | "kubeconfig" | undefined;
  readonly fault?: "all-delete" | "all-delete-with-claims" | "all-reboot" | "all-sentinels-delete" | "blackhole" | "bus-partition" | "busy-script" | "container-restart" | "delay" | "delete-with-claim" | "disk-full" | "disk-stall" | "dns" | "failover" | "image-upgrade" | "late-master" | "long-outage" | "loss" | "master-delete" | "maxmemory" | "node-drain" | "node-stop" | "none" | "noop" | "operator-away" | "partition" | "partition-reset" | "pod-zero" | "power-loss" | "process-kill" | "process-pause" | "proxy-delete" | "replica-delete" | "reshard" | "reused-address" | "rolling-restart" | "scale" | "sentinel-delete" | "shard-delete" | "stall" | "start-without-dns" | "two-masters" | "upgrade" | "zone-outage" | undefined;
  readonly failovers?: number | undefined;
  /** Requests per second. */
  readonly rate?: number | undefined;
  readonly loss?: "any" | "strict" | "window" | undefined;
  /** A duration with its unit, such as `10s`. */
  readonly outageBudget?: string | undefined;
  readonly seed?: number | undefined;
  /** By default `report`. Runs at the same time need a folder each. */
  readonly reportDir?: string | undefined;
  /** Gets each line of progress. If it throws, the run is stopped. */
  readonly onProgress?: ((line: string) => void) | undefined;
  /** The path of a plan file, which the other options override. Without a set-up, the only plan. */
  readonly plan?: string | undefined;
  readonly topology?: "cluster" | "cluster-auth" | "cluster-dns" | "cluster-handover" | "cluster-hardened" | "cluster-tls" | "sentinel" | "sentinel-claims" | "sentinel-handover" | "sentinel-hardened" | "sentinel-proxy" | "standalone" | undefined;
  readonly manifests?: ReadonlyArray<string> | string | undefined;
  readonly chart?: string | undefined;
  readonly repo?: string | undefined;
  readonly chartVersion?: string | undefined;
  readonly values?: ReadonlyArray<string> | string | undefined;
  readonly set?: ReadonlyArray<string> | string | undefined;
  /** Any other flag of the plan, without its dashes: `{ 'node-timeout': '2s' }`. */
  readonly flags?: undefined | {
    readonly [key: string]: ReadonlyArray<string> | boolean | number | string | undefined;
  };
  /** Aborting it rejects the call with an InterruptedError; a run heals and cleans up first. */
  readonly signal?: AbortSignal | undefined;
};

/** What is tested. Each option is the flag of its name; paths start at the working folder. */
export type SetupOptions = {
  /** The path of a plan file, which the other options override. Without a set-up, the only plan. */
  readonly plan?: string | undefined;
  readonly topology?: "cluster" | "cluster-auth" | "cluster-dns" | "cluster-handover" | "cluster-hardened" | "cluster-tls" | "sentinel" | "sentinel-claims" | "sentinel-handover" | "sentinel-hardened" | "sentinel-proxy" | "standalone" | undefined;
  readonly manifests?: ReadonlyArray<string> | string | undefined;
  readonly chart?: string | undefined;
  readonly repo?: string | undefined;
  readonly chartVersion?: string | undefined;
  readonly values?: ReadonlyArray<string> | string | undefined;
  readonly set?: ReadonlyArray<string> | string | undefined;
  /** Any other flag of the plan, without its dashes: `{ 'node-timeout': '2s' }`. */
  readonly flags?: undefined | {
    readonly [key: string]: ReadonlyArray<string> | boolean | number | string | undefined;
  };
  /** Aborting it rejects the call with an InterruptedError; a run heals and cleans up first. */
  readonly signal?: AbortSignal | undefined;
};

/** `error`: the set-up cannot start, or fails a default run. */
export type Severity = "error" | "warning";

/** A wrong flag, plan or manifest: exit 64, and nothing was touched. */
export declare class UsageError extends ChaosError {
  constructor(message: string, options?: {
    readonly position?: Position | undefined;
    readonly cause?: unknown;
    readonly kind?: "brings-operator" | "no-server-pods" | "not-a-manifest" | "over-limit" | "pasted" | "refused-by-helm" | "report-folder" | "several-namespaces" | "several-setups" | "too-few-nodes" | undefined;
  });
  readonly position: Position | null;
  readonly kind: "brings-operator" | "no-server-pods" | "not-a-manifest" | "over-limit" | "pasted" | "refused-by-helm" | "report-folder" | "several-namespaces" | "several-setups" | "too-few-nodes" | null;
  /** The message without the position. */
  readonly problem: string;
}

/** The verdict of a run. The worst one wins: error > fail > inconclusive > pass. */
export type Verdict = "error" | "fail" | "inconclusive" | "pass";

/** A risk that the run saw but did not provoke. It never changes the verdict. */
export type Warning = {
  readonly id: string;
  readonly message: string;
  readonly subjects?: ReadonlyArray<string> | undefined;
  readonly evidence: ReadonlyArray<string>;
  readonly fix?: undefined | {
    readonly summary: string;
    readonly snippet?: undefined | {
      readonly language: "go" | "java" | "javascript" | "python" | "redis.conf" | "sentinel.conf" | "shell" | "yaml";
      readonly text: string;
    };
    readonly place?: undefined | {
      readonly object: string;
      readonly file?: string | undefined;
      readonly line?: number | undefined;
      readonly template?: string | undefined;
      readonly value?: string | undefined;
    };
    readonly remedy?: undefined | {
      readonly id: string;
      readonly servers: ReadonlyArray<{
        readonly workload: string;
        readonly container: string;
      }>;
      readonly otherwise?: string | undefined;
    };
    readonly withheld?: "broken-part" | "dependent" | "in-force" | "refuted" | "unknown-cause" | "version" | undefined;
  };
};

/** Judges the evidence in a report folder again, offline. Rejects with a UsageError when the folder holds no report. */
export declare function check(reportDir: string, options?: AbortOptions): Promise<Report>;

/** The check of a pull request, as `run --base`. Resolves whatever the verdict. It changes the working folder while it reads the base, so no other call may overlap it. */
export declare function checkChange(options: ChangeOptions): Promise<ChangeResult>;

/** Patches what lint and a run find, verifies the patch and writes it to the report folder. Resolves whatever the verdict, and rejects with a UsageError for bad input. */
export declare function fix(options: FixOptions): Promise<FixResult>;

/** Judges the edits in the work tree, as `fix --base`. Resolves whatever the answer. As with `checkChange`, no other call may overlap it. */
export declare function judgeEdits(options: EditsOptions): Promise<CureResult>;

/** Finds Redis mistakes in manifests or a chart, without a cluster. Rejects with a UsageError for bad input, and when no workload runs a Redis server. */
export declare function lint(options?: SetupOptions): Promise<LintResult>;

/** Says whether each Redis of a cluster can fail over now, as `lint --live`. Changes nothing. Rejects with a UsageError for bad input, and when it finds no Redis. */
export declare function lintLive(options?: LiveOptions): Promise<LiveResult>;

/** Runs a test and writes its report folder. Resolves with the report, whatever its verdict. Rejects with a UsageError for bad input. */
export declare function run(options?: RunOptions): Promise<Report>;
