/** The ways in which a check can fail, as data from which the causes are found. */
import type { LineSymptom } from '../application/event-lines/symptoms.ts';
import type { ProbeSymptom } from '../application/probes/symptom.ts';
import type { RouteSymptom } from '../application/routes.ts';
import type { WorkloadSymptom } from '../application/workload.ts';
import type { WritesRefusedEvent } from '../event/counter.ts';
import type { Violation } from './violation.ts';

/** Why a start failed, according to the run and the kubelet. */
export type StartSymptom =
  /**
   * How the container ended: `ended` without an error; `stopped` by the kubelet; `memory`, above
   * its limit; `failed` on its own.
   */
  | { readonly kind: 'crash-loop'; readonly how: 'ended' | 'stopped' | 'memory' | 'failed' }
  /** A server refuses to start because its cluster bus has no TLS. */
  | { readonly kind: 'bus-protected' }
  /** A container that did not start runs this script, which has CRLF line ends. */
  | { readonly kind: 'crlf-script'; readonly script: string }
  | { readonly kind: 'no-replicas' }
  /** A setting, given with its value, bars every replica of a master from promotion. */
  | {
      readonly kind: 'replicas-barred';
      readonly setting: 'replica-priority 0' | 'cluster-replica-no-failover yes';
    }
  /** The Sentinels outside the master's pod are too few for an election. */
  | { readonly kind: 'too-few-votes' }
  | { readonly kind: 'too-few-servers' }
  | { readonly kind: 'sentinels-unformed' }
  /** A command that every client needs does not exist. */
  | { readonly kind: 'command-missing' }
  /** A server announces more than one word as its address. */
  | { readonly kind: 'space-in-address' }
  /** The nodes know each other, and none has slots. */
  | { readonly kind: 'no-slots-assigned' }
  /** No node met another, and an operator owns the pods; `owner` is its resource, `KIND/NAME`. */
  | { readonly kind: 'operator-did-not-form'; readonly owner: string }
  | { readonly kind: 'writes-refused'; readonly error: WritesRefusedEvent['error'] }
  | { readonly kind: 'service-refuses'; readonly service: string }
  | { readonly kind: 'unformed' };

/**
 * What the requests and reads of a key show. `atUs` is when the affected write was acknowledged, µs
 * since run start; a cause that depends on timing is not named without it.
 */
export type CounterSymptom = KeySymptom & { readonly atUs?: number };

type KeySymptom =
  /** Two owners or two values at once. */
  | { readonly kind: 'split-brain' }
  /**
   * A key no longer exists; `owner` is the id of the server that should have it. `moved`: before the
   * fault that server belonged to another shard.
   */
  | { readonly kind: 'key-missing'; readonly owner: string | null; readonly moved?: true }
  /** A master evicted keys that the previous master had room for. */
  | { readonly kind: 'evicted' }
  /** Sampled keys without a TTL are missing, and no client removed them. */
  | { readonly kind: 'sample-missing' }
  /** The counter grows by more than one for a request throughout the load. */
  | { readonly kind: 'counted-repeatedly' }
  /** Two requests got the same value. */
  | { readonly kind: 'duplicate-value' }
  /** A server that never stopped returned a lower value than before. */
  | { readonly kind: 'decreased-without-restart' }
  /**
   * A counter lost its last increments and continued from there. `uncounted`: the app returned them
   * while the key had no master. `seenUs`: when the lower value was returned, µs since run start.
   */
  | { readonly kind: 'rolled-back'; readonly seenUs: number; readonly uncounted?: true }
  /** The numbers do not fit a single counter for another reason. */
  | { readonly kind: 'inconsistent-values' }
  /**
   * An acknowledged write is missing. `copied`: a replica had it. `replaced`: its master was
   * replaced while it ran, although no fault aimed at it. `followed`: a later write of the same
   * server is there.
   */
  | {
      readonly kind: 'lost';
      readonly copied: boolean;
      readonly replaced?: true;
      readonly followed?: true;
    }
  /**
   * The counter is higher than the acknowledged requests and those with an unknown outcome explain.
   */
  | { readonly kind: 'excess-increments'; readonly unknown: number }
  | { readonly kind: 'too-few-before'; readonly acknowledged: number }
  /** The app's requests keep failing because Redis answers with this error. */
  | { readonly kind: 'requests-refused'; readonly error: string; readonly beforeFault?: true }
  /** After the promotion, no write was accepted while the victim was away. */
  | { readonly kind: 'no-writes-while-degraded' }
  /** A replica had taken over, and the app was not served before the victim was back. */
  | { readonly kind: 'outage-until-return' }
  /** The outage was too long by the time in which the victim, with a preStop hook, still ran. */
  | { readonly kind: 'outage-before-exit' }
  /** The master was never touched, and accepted no write while its replica was away. */
  | { readonly kind: 'no-writes-without-replica' }
  /** After the master was back, no write of the app succeeded, although the master took others. */
  | { readonly kind: 'outage-after-return' }
  /** The master took writes, but its Service did not list the pod until that was ready. */
  | {
      readonly kind: 'outage-until-ready';
      readonly service: string;
      readonly pod: string;
      readonly forMs: number;
    }
  /**
   * A share of the requests keeps failing while others succeed. `silence`: they get no
   * answer; `replica`: a read-only replica rejects them; left out for any other error.
   */
  | { readonly kind: 'persistent-errors'; readonly by?: 'silence' | 'replica' };

/** An exporter contradicts its server; `up` is its `redis_up`, null when it reported none. */
interface ExporterSymptom {
  readonly kind: 'exporter-wrong';
  readonly up: boolean | null;
  readonly beforeFault?: boolean;
}

/** A symptom of an address's plain clients. `stays`: on a kept connection, not on new ones. */
interface ClientSymptom {
  /**
   * `wrote-to-old-master`: a replaced master acknowledged their writes. `routed-to-non-master`: they reach a
   * server that is not the master.
   */
  readonly kind: 'wrote-to-old-master' | 'routed-to-non-master';
  readonly stays: boolean;
  /** The replaced master, and its last such write in µs since run start. */
  readonly runId?: string | null;
  readonly atUs?: number;
}

/** Servers that the fault did not target, or only slowed, were stopped from outside. */
interface KilledSymptom {
  readonly kind: 'others-killed' | 'slow-server-killed';
}

/** A consumer that kept up before the fault did not resume, or not in time. */
interface ConsumerSymptom {
  readonly kind: 'consumer-stopped';
  readonly consumer: 'group' | 'subscription';
}

/** The new set-up of an upgrade did not take effect. */
interface UpgradeSymptom {
  readonly kind:
    | 'change-refused'
    | 'change-ignored'
    | 'upgrade-hook-failed'
    | 'new-password-rejected'
    | 'restart-missing'
    | 'service-broken'
    | 'setting-kept'
    | 'replicas-behind-service'
    | 'rollout-stuck';
}

/** What is wrong with a backup or its restore, apart from the data. */
interface RestoreSymptom {
  readonly kind:
    | 'backup-failed'
    | 'backup-unfinished'
    | 'backup-too-rare'
    | 'restore-failed'
    | 'reverted-to-backup'
    | 'restart-not-survived';
}

/**
 * What a finding saw, as data. Causes are matched on this, never on its text.
 */
export type Symptom =
  | Violation
  | StartSymptom
  | CounterSymptom
  | ExporterSymptom
  | ClientSymptom
  | ConsumerSymptom
  | ProbeSymptom
  | LineSymptom
  | RouteSymptom
  | UpgradeSymptom
  | WorkloadSymptom
  | RestoreSymptom
  | KilledSymptom;
