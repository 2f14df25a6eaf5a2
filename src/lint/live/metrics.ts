import { Gauge, Registry } from '@prometheus-io/client';
import type { Failover, LiveResult } from '../result.ts';
import { isOfState } from './judge.ts';
import { unreadRule } from './rules.ts';

/** Where two rows share their first workload, the higher rank stands for both. */
const ranks: Readonly<Record<Failover['answer'], number>> = {
  yes: 0,
  none: 1,
  'not-judged': 2,
  unread: 3,
  no: 4,
};

/** Prometheus would rename a label `namespace`, because the scraped pod has one too. */
const redisLabels = ['redis_namespace', 'redis'] as const;
type RedisLabels = Readonly<Record<(typeof redisLabels)[number], string>>;

function labelsOf(namespace = '', workload = ''): RedisLabels {
  return { redis_namespace: namespace, redis: workload.replace(' ', '/') };
}

/** The last reading as gauges. Labels hold only our own ids and the names of Kubernetes objects. */
export class LiveMetrics {
  readonly registry = new Registry();
  readonly #answers = this.#gauge(
    'failover_answer',
    'Whether a Redis can fail over: 1 for its present answer, and 0 for the others.',
    [...redisLabels, 'answer'],
  );
  readonly #findings = this.#gauge('findings', 'The findings of the last reading.', [
    ...redisLabels,
    'rule',
    'severity',
    'scope',
  ]);
  readonly #unjudged = this.#gauge(
    'unjudged_steps',
    'The steps of a write that the answer "yes" does not cover.',
    redisLabels,
  );
  readonly #completedAt: Gauge.Internal<string>;
  #known: readonly RedisLabels[] = [];

  /** @param namespace the one that is read; null for all */
  constructor(namespace: string | null) {
    this.#completedAt = this.#gauge(
      'last_complete_reading_timestamp_seconds',
      'When the last reading that missed no namespace ended; 0 before the first.',
      ['redis_namespace'],
    ).labels(namespace ?? '');
    this.#completedAt.set(0);
  }

  record({ redises, findings }: LiveResult, wallMs: number): void {
    const missed = findings.flatMap(({ id, namespace, fix }) =>
      id === unreadRule.id && fix.place.object === `Namespace ${namespace}` ? [namespace] : [],
    );
    const isUnseen = (name: string) =>
      missed.includes(name) && !redises.some(({ namespace }) => namespace === name);
    this.#known = this.#known.filter((one) => isUnseen(one.redis_namespace));
    this.recordFailure();
    const rows = redises.toSorted((a, b) => ranks[a.failover.answer] - ranks[b.failover.answer]);
    for (const { namespace, workloads, failover } of rows) {
      const labels = labelsOf(namespace, workloads[0]);
      this.#known = [...this.#known, labels];
      this.#setAnswer(labels, failover.answer);
      this.#unjudged.set(labels, failover.notJudged?.length ?? 0);
    }
    for (const finding of findings) {
      const { id: rule, severity, namespace, fix } = finding;
      const row = redises.find(
        (one) => one.namespace === namespace && one.workloads.includes(fix.place.object),
      );
      const scope = isOfState(finding) ? 'state' : 'design';
      this.#findings.inc({ ...labelsOf(namespace, row?.workloads[0]), rule, severity, scope });
    }
    if (missed.length === 0) this.#completedAt.set(wallMs / 1000);
  }

  /** Each known Redis becomes unread, so that no old answer stays. */
  recordFailure(): void {
    this.#answers.reset();
    this.#findings.reset();
    this.#unjudged.reset();
    for (const labels of this.#known) this.#setAnswer(labels, 'unread');
  }

  #setAnswer(labels: RedisLabels, present: Failover['answer']): void {
    for (const answer of Object.keys(ranks))
      this.#answers.set({ ...labels, answer }, Number(answer === present));
  }

  #gauge(name: string, help: string, labelNames: readonly string[]): Gauge<string> {
    const registers = [this.registry];
    return new Gauge({ name: `redis_k8s_chaos_${name}`, help, labelNames, registers });
  }
}
