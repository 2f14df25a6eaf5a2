import { formatMs } from '../../model/duration.ts';
import { describeError, InfrastructureError, UnsuitableFaultError } from '../../model/errors.ts';
import type { FaultTarget } from '../../model/fault.ts';
import type { DisturbanceProof } from '../../provider/disturbance.ts';
import { doseOf, eitherOutcome, stallTraits, untilHealed } from '../dose.ts';
import type { Fault, Hold, Injection } from '../fault.ts';
import { halfTimeoutMs } from '../node/disturb.ts';
import { aimedMaster } from '../targets.ts';

/**
 * Loops for ARGV[1] ms. From Redis 7.2 on, TIME stands still in a script until the server answers
 * BUSY, which it may never do. So the CPU time of its thread ends the loop too.
 */
const script = `-- redis-k8s-chaos busy-script
local function clocks()
  local time, info = redis.call('TIME'), redis.call('INFO', 'cpu')
  local cpu = info:match('used_cpu_user_main_thread:([%d.]+)') or info:match('used_cpu_user:([%d.]+)')
  return time[1] * 1000 + time[2] / 1000, cpu * 1000
end
local wall, cpu = clocks()
repeat
  for _ = 1, 2e6 do end
  local wallNow, cpuNow = clocks()
until math.max(wallNow - wall, cpuNow - cpu) >= tonumber(ARGV[1])`;

/** Redis answers BUSY after five seconds by default, so clients meet it for ten. */
const defaultDurationMs = 15_000;
/** The observer waits at most a minute for a reply. */
const maxDurationMs = 45_000;
const replyMarginMs = 15_000;
const pingTimeoutMs = 500;

/** Blocks the master with a script that writes nothing and ends by itself, so it needs no undo. */
export const busyScript: Fault = {
  name: 'busy-script',
  victimWas: 'blocked by a script',
  summary: 'Blocks the master with a script that writes nothing: it is silent, then answers BUSY',
  class: 'one-pod',
  ends: 'never',
  ...eitherOutcome,
  ...untilHealed,
  answersWith: 'BUSY',
  endsByItself: true,
  takesCore: true,
  shownBy: 'its-proof',
  needs: () => [],
  dosing: {
    durationMs: () => defaultDurationMs,
    maxDurationMs,
    traits: stallTraits,
  },
  choose: (choice) => [aimedMaster(choice, 'busy-script')],
  async before(_, injection) {
    for (const target of injection.targets) {
      const error = await runScript(injection, target, 0);
      if (error === null) continue;
      if (!/\b(NOPERM|ERR)\b/.test(error)) throw new InfrastructureError(error);
      throw new UnsuitableFaultError(
        `busy-script needs a server that allows EVAL, TIME and INFO; ${error}`,
      );
    }
  },
  inject: (injection) =>
    Promise.resolve(injection.targets.map((target) => block(injection, target))),
  lastsMs: halfTimeoutMs,
};

/** @returns why the script did not run to its end; null when it did */
function runScript({ ask }: Injection, target: FaultTarget, ms: number): Promise<string | null> {
  return ask(target, ['EVAL', script, '0', String(ms)], Math.ceil(ms) + replyMarginMs).then(
    () => null,
    (error: unknown) =>
      describeError(error)
        .replace(` ${script}`, '')
        .replace(/, with args.*/s, ''),
  );
}

function block(injection: Injection, target: FaultTarget): Hold {
  const { durationMs } = doseOf(injection);
  const startMs = performance.now();
  const ping = (timeoutMs: number) =>
    injection.ask(target, ['PING'], timeoutMs).then(String, describeError);
  let dose: DisturbanceProof | null = null;
  let firstAnswer = Promise.resolve('');
  const over = runScript(injection, target, durationMs).then(async (error) => {
    const blockedMs = performance.now() - startMs;
    const wasBusy = /\bBUSY\b/.test(await firstAnswer);
    dose = scriptDose({ durationMs, blockedMs, wasBusy, error });
    return dose;
  });
  return {
    what: `the script on ${target.pod}`,
    over,
    async proof() {
      if (dose) return dose;
      if ((await ping(pingTimeoutMs)) === 'PONG') return { hit: false, detail: 'it answers PING' };
      firstAnswer = ping(Math.ceil(durationMs));
      return { hit: true, detail: 'it does not answer PING' };
    },
    measureDose: () => over,
    release: () => Promise.resolve(null),
  };
}

interface ScriptRun {
  readonly durationMs: number;
  readonly blockedMs: number;
  readonly wasBusy: boolean;
  readonly error: string | null;
}

/** A busy server may be freed early by its set-up: Sentinels kill the script, and probes the server. */
export function scriptDose({ durationMs, blockedMs, wasBusy, error }: ScriptRun): DisturbanceProof {
  const detail = `the script blocked it for ${formatMs(blockedMs)} of ${formatMs(durationMs)}, ${wasBusy ? 'with' : 'without'} BUSY answers`;
  // A script that has to count CPU time runs too long on a throttled server.
  const isTooLong = blockedMs > 1.3 * durationMs + 500;
  if (error === null) return { hit: blockedMs >= 0.9 * durationMs && !isTooLong, detail };
  if (/Script killed/.test(error)) {
    return { hit: true, detail: `${detail}, until a Sentinel or a client sent SCRIPT KILL` };
  }
  // A server that was told to stop exits at the script's end without a reply, or is killed before.
  return blockedMs > pingTimeoutMs && /\b(closed|ECONNRESET)\b/.test(error)
    ? { hit: !isTooLong, detail: `${detail}, until its connection was closed` }
    : { hit: false, detail: `${detail}; then ${error}` };
}
