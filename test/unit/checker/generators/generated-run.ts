import type { RunEvent } from '../../../../src/model/event.ts';
import { notReported, notSent, type Operation } from '../../../../src/model/operation.ts';
import { type Random, seededRandom } from '../../../../src/platform/random.ts';
import { startClockOffset } from '../../../../src/run/watch/clock-offset.ts';
import { type ScriptedEvidence, type ScriptOptions, scriptRun } from '../script.ts';
import { withOffsets } from '../script-offsets.ts';
import { idOf, loadKeys, plan, times } from '../script-plan.ts';

/** A scripted failover whose load comes from generator pods. Times are true ms since run start. */
export interface GeneratedOptions {
  readonly seed?: number;
  readonly count: number;
  readonly loadMs?: typeof wholeLoadMs;
  /** The longest way of an echo, which bounds a clock's error. */
  readonly echoMs?: number;
  /** A user's page, which keeps no ledger. */
  readonly page?: boolean;
  /** The master is killed and loses the writes from this moment on; its window begins at 19.2 s. */
  readonly lostFromMs?: number;
  /** The budget, from the longest time that a key really went without an acknowledgement. */
  readonly budgetMs?: (outageMs: number) => number;
  /** Happens to the first request for `hits` from `atMs` on. */
  readonly damage?: {
    readonly kind: 'dropped' | 'applied-twice' | 'applied-late';
    readonly atMs: number;
    readonly byMs?: number;
  };
  readonly refuses?: (key: string, ms: number) => boolean;
  /** With `goesOn` only its reports end, as when its connection breaks. */
  readonly deaths?: readonly (Moment & { readonly goesOn?: boolean })[];
  readonly stall?: Moment & { readonly forMs: number };
  /** From then on it gets no connection; without `generator`, none does. */
  readonly cutOff?: Partial<Moment> & {
    readonly atMs: number;
    readonly forMs?: number;
    readonly error: string;
  };
  /** Its clock jumps, and the run notices at the next echo. */
  readonly step?: Moment & { readonly byMs: number };
  readonly script?: Omit<ScriptOptions, 'history' | 'events' | 'endMs'>;
}

interface Moment {
  readonly generator: number;
  readonly atMs: number;
}

const wholeLoadMs = { from: 6000, to: 50_000 };
const slotMs = 1000 / plan.load.rate;
const echoEveryMs = 5000;
const maxOffsetMs = 200;
const nodes = [0, 1, 2, 3].map((index) => `${idOf(index)}@10.0.0.9:6379`);
const us = (ms: number) => Math.round(ms * 1000);

/** A request as it really happened. */
interface Request {
  readonly id: string;
  readonly key: string;
  readonly generator: number;
  readonly dueMs: number;
  readonly startMs: number;
  readonly endMs: number;
  readonly isOfVictim: boolean;
  readonly error: string | null;
  appliedMs: number[];
  isDropped?: boolean;
  value?: number;
}

export function generatedRun(options: GeneratedOptions): ScriptedEvidence {
  const { count, lostFromMs, page, script, loadMs = wholeLoadMs } = options;
  const random = seededRandom(options.seed ?? 1);
  const clocks = Array.from({ length: count }, (_, pod) => clockOf(pod, options, random));
  const requests = sendRequests(options, random);
  const ledgers = applyRequests(requests, options);
  const isReported = (generator: number, ms: number) =>
    !options.deaths?.some((death) => death.generator === generator && ms > death.atMs - 100);

  const operations = requests.map((request): Operation => {
    const { id, key, generator, dueMs, startMs, endMs, error } = request;
    const clock = clocks[generator] as Clock;
    const isKnown = isReported(generator, endMs);
    const isOk = isKnown && error === null;
    const { offUs, clockErrorUs } = clock.at(isKnown ? endMs : 0);
    const node = nodes[!request.isOfVictim ? 1 : startMs < times.stopped ? 0 : 3] ?? null;
    const timeOf = (ms: number) => (isKnown ? us(ms) + offUs : us(dueMs));
    // No spread, which makes the objects slow to build and to read.
    return {
      id,
      key,
      worker: 0,
      intendedUs: timeOf(dueMs),
      startUs: timeOf(startMs),
      endUs: timeOf(endMs),
      outcome: isOk ? 'ok' : isKnown ? 'rejected' : 'indeterminate',
      value: isOk ? (request.value ?? null) : null,
      error: isKnown ? error : notReported,
      node: isOk ? node : null,
      generator,
      clockErrorUs,
    };
  });

  const own: RunEvent[] = [{ atUs: us(5900), kind: 'generators', count, maxInFlight: 1000 }];
  for (const [generator, clock] of clocks.entries()) {
    own.push(...clock.echoes.filter(({ atUs }) => isReported(generator, atUs / 1000)));
    const starts = requests.filter((one) => one.generator === generator).map((one) => one.startMs);
    for (let ms = loadMs.from + 1000; ms <= loadMs.to && isReported(generator, ms); ms += 1000) {
      const started = starts.filter((startMs) => startMs >= ms - 1000 && startMs < ms).length;
      const sample = { generator, scheduled: started, started, maxLagUs: 900, inFlight: 1 };
      own.push({ atUs: us(ms) + clock.at(ms).offUs, kind: 'generator', ...sample });
    }
  }
  for (const { generator, atMs } of options.deaths ?? []) {
    own.push({ atUs: us(atMs), kind: 'generator-lost', generator, reason: 'its pod was deleted' });
  }
  if (page) {
    const rest = { grown: 0, overMs: 1e9 };
    own.push({ atUs: 0, kind: 'app', own: false, service: 'shop', visitors: [], rest });
  }

  const isKilled = lostFromMs !== undefined;
  const outageBudgetMs = options.budgetMs?.(longestOutageMs(requests)) ?? null;
  const evidence = scriptRun({
    ...(isKilled && { name: 'process-kill', hold: 'none', promotedMs: 27_600, backMs: 34_000 }),
    ...script,
    endMs: loadMs.to,
    history(history) {
      history.operations = random.shuffle(operations);
      for (const [key, ids] of ledgers) history.ledgers.set(key, ids);
    },
    events: (events) =>
      (isKilled ? withOffsets({ copiedMs: 15_000 })(events) : events)
        .filter(({ kind }) => kind !== 'generator' && !(page && kind === 'ledger'))
        .concat(own),
  });
  const { assert } = evidence.plan;
  return { ...evidence, plan: { ...evidence.plan, assert: { ...assert, outageBudgetMs } } };
}

type Clock = ReturnType<typeof clockOf>;

/** A clock with an offset, measured as a run does. The two ways of an echo differ in length. */
function clockOf(
  generator: number,
  { echoMs = 1, step, loadMs = wholeLoadMs }: GeneratedOptions,
  random: Random,
) {
  const baseMs = (2 * random.next() - 1) * maxOffsetMs;
  const offsetMs = (ms: number) =>
    baseMs - (step?.generator === generator && ms >= step.atMs ? step.byMs : 0);
  const thereShare = random.pick([0, 1, random.next()]);
  const estimate = startClockOffset();
  const echoes = [];
  for (let ms = 0; ms <= loadMs.to + echoEveryMs; ms += echoEveryMs) {
    const tripMs = 2 * echoMs * (0.9 + 0.09 * random.next());
    const remoteUs = us(ms + tripMs * thereShare - offsetMs(ms));
    const receivedUs = us(ms + tripMs);
    estimate.add({ sentUs: us(ms), receivedUs, remoteUs, boot: 'one', kernels: null });
    const known = estimate.at(receivedUs);
    echoes.push({ atUs: us(ms), kind: 'generator-clock', generator, ...known } as const);
  }
  const all = [...echoes];
  return {
    echoes: all.filter(({ atUs }) => atUs <= us(loadMs.to)),
    /** How far a converted time is off, and the error that the run gives it. */
    at(ms: number) {
      const { offsetUs = 0, errorUs = 0 } = all[Math.floor(ms / echoEveryMs)] ?? {};
      return { offUs: offsetUs - us(offsetMs(ms)), clockErrorUs: errorUs + 1 };
    },
  };
}

function sendRequests(options: GeneratedOptions, random: Random): readonly Request[] {
  const { count, stall, cutOff, deaths, refuses, script, loadMs = wholeLoadMs } = options;
  const writableMs = script?.promotedMs ?? 27_600;
  return Array.from({ length: (loadMs.to - loadMs.from) / slotMs }, (_, slot) => {
    const { key, slot: hashSlot } = loadKeys[slot % loadKeys.length] ?? loadKeys[0];
    const generator = slot % count;
    const dueMs = loadMs.from + slot * slotMs;
    const wakeMs =
      stall?.generator === generator && dueMs >= stall.atMs ? stall.atMs + stall.forMs : 0;
    const startMs = Math.max(dueMs, wakeMs) + 0.01 + random.next();
    const appliedMs = startMs + 10 * random.next();
    const isOfVictim = hashSlot <= 5460;
    const isDown = isOfVictim && appliedMs >= times.stopped && appliedMs < writableMs;
    const isLate = startMs - dueMs > plan.load.requestTimeoutMs;
    const answer = isDown || refuses?.(key, appliedMs) ? 'CLUSTERDOWN' : null;
    const isCutOff =
      cutOff &&
      (cutOff.generator ?? generator) === generator &&
      dueMs >= cutOff.atMs &&
      dueMs < cutOff.atMs + (cutOff.forMs ?? loadMs.to);
    const error = isLate ? notSent : isCutOff ? cutOff.error : answer;
    const isDead = deaths?.some((d) => d.generator === generator && !d.goesOn && startMs > d.atMs);
    return {
      id: `o${slot}`,
      key,
      generator,
      dueMs,
      startMs,
      isOfVictim,
      error,
      endMs: appliedMs + 10 * random.next(),
      appliedMs: error === null && !isDead ? [appliedMs] : [],
    };
  });
}

/** Gives each request its number, and returns what each key's ledger holds in the end. */
function applyRequests(requests: readonly Request[], { damage, lostFromMs }: GeneratedOptions) {
  const hit = requests.find(({ key, dueMs }) => key === 'hits' && dueMs >= (damage?.atMs ?? 1e9));
  const [hitMs = 0] = hit?.appliedMs ?? [];
  if (hit && damage?.kind === 'dropped') hit.isDropped = true;
  if (hit && damage?.kind === 'applied-twice') hit.appliedMs = [hitMs, hitMs + 1];
  if (hit && damage?.kind === 'applied-late') hit.appliedMs = [hit.endMs + (damage.byMs ?? 0)];
  const steps = requests
    .flatMap((request) => request.appliedMs.map((ms) => ({ request, ms })))
    .sort((a, b) => a.ms - b.ms);
  return new Map(
    loadKeys.map(({ key }) => {
      const ledger: string[] = [];
      let unreplicated = 0;
      for (const { request, ms } of steps.filter((one) => one.request.key === key)) {
        const isLost = request.isOfVictim && ms >= (lostFromMs ?? Infinity) && ms < times.stopped;
        request.value = ledger.length + 1 + (isLost ? unreplicated++ : 0);
        if (!isLost && !request.isDropped) ledger.push(request.id);
      }
      return [key, ledger];
    }),
  );
}

function longestOutageMs(requests: readonly Request[]): number {
  const gaps = loadKeys.flatMap(({ key }) =>
    requests
      .filter((one) => one.key === key && one.error === null)
      .map(({ endMs }, at, all) => endMs - (all[at - 1]?.endMs ?? endMs)),
  );
  return Math.ceil(Math.max(...gaps));
}
