import { request } from 'undici';
import type {
  GeneratorBatch,
  GeneratorPoll,
  Schedule,
} from '../../../generator/generator-protocol.ts';
import { InfrastructureError } from '../../../model/errors.ts';
import { systemClock } from '../../../platform/clock.ts';
import { type KernelClock, kernelClock } from '../../../platform/kernel-clock.ts';
import type { Echo } from '../../../pod/observer/observer-protocol.ts';
import { tokenHeader } from '../../../pod/token.ts';
import { agree, startClockOffset } from '../../watch/clock-offset.ts';

export interface GeneratorPod {
  readonly index: number;
  readonly name: string;
  /** Leads to this one pod. */
  readonly origin: string;
}

export interface RunTime {
  /** The run's clock: µs since run start. */
  readonly nowUs: () => number;
  readonly signal: AbortSignal;
}

/** Another process answers for the pod, so the one that was started is gone. */
export class GeneratorReplaced extends InfrastructureError {}

/** The run's calls to one generator process, and that process's clock. */
export interface GeneratorClient {
  /** @param startUs when slot 0 is due, on the run's clock */
  start(schedule: Schedule, startUs: number): Promise<void>;
  poll(poll: Omit<GeneratorPoll, 'boot'>): Promise<GeneratorBatch>;
  /** Our time = its time + `offsetUs`, for times from `sinceUs` on its clock until now. */
  clock(sinceUs?: number): { readonly offsetUs: number; readonly errorUs: number };
}

export const pollTimeoutMs = 3000;
/** Before the start nothing hurries, and the first call opens the port-forward. */
const prepareTimeoutMs = 20_000;
const echoes = 5;

/** Warms a generator up and measures its clock. */
export async function connectGenerator(
  { index, origin }: GeneratorPod,
  token: string,
  ratePerSecond: number,
  { nowUs, signal }: RunTime,
): Promise<GeneratorClient> {
  const headers = { ...tokenHeader(token), 'content-type': 'application/json' };
  const post = async (path: string, body: unknown, limit: AbortSignal): Promise<unknown> => {
    const options = { method: 'POST', headers, body: JSON.stringify(body), signal: limit };
    const { statusCode, body: answer } = await request(`${origin}${path}`, options);
    if (statusCode === 200) return answer.json();
    const text = `POST ${path}: HTTP ${statusCode}: ${(await answer.text()).slice(0, 200).trim()}`;
    throw new (statusCode === 403 ? GeneratorReplaced : InfrastructureError)(text);
  };
  const preparing = () => AbortSignal.any([signal, AbortSignal.timeout(prepareTimeoutMs)]);

  const ours = onKernelClock(nowUs);
  const offset = startClockOffset();
  let boot: string | null = null;
  // A step of either clock, as when a machine was suspended, leaves earlier times that uncertain.
  let step = { noticedUs: Number.NEGATIVE_INFINITY, errorUs: 0 };
  const timed = async <T extends Echo>(path: string, body: unknown, limit: AbortSignal) => {
    const sentUs = nowUs();
    const answer = (await post(path, body, limit)) as T;
    const receivedUs = nowUs();
    const before = offset.at(receivedUs);
    const kernels = ours && answer.kernel ? { ours, theirs: answer.kernel } : null;
    offset.add({ sentUs, receivedUs, remoteUs: answer.monoUs, boot: answer.boot, kernels });
    const after = offset.at(receivedUs);
    if (boot === answer.boot && !agree(before, after)) {
      const errorUs = step.errorUs + Math.abs(after.offsetUs - before.offsetUs) + before.errorUs;
      step = { noticedUs: answer.monoUs, errorUs };
    }
    boot = answer.boot;
    return answer;
  };

  await post('/warm-up', { ratePerSecond }, preparing());
  for (let i = 0; i < echoes; i++) await timed('/echo', {}, preparing());
  return {
    async start(schedule, runStartUs) {
      const startUs = runStartUs - offset.at(nowUs()).offsetUs;
      await post('/start', { ...schedule, boot, index, startUs }, preparing());
    },
    // Without the run's signal, because an interrupted run still drains.
    poll: (poll) => timed('/poll', { ...poll, boot }, AbortSignal.timeout(pollTimeoutMs)),
    clock(sinceUs) {
      const now = offset.at(nowUs());
      if (sinceUs === undefined) return now;
      const errorUs = Math.max(now.errorUs, offset.at(sinceUs + now.offsetUs).errorUs);
      return { ...now, errorUs: errorUs + (sinceUs <= step.noticedUs ? step.errorUs : 0) };
    },
  };
}

/** The zero of the run's clock on the kernel's. */
function onKernelClock(nowUs: () => number): KernelClock | null {
  const kernel = kernelClock();
  // The second reading is the later one, so the largest difference is the most exact.
  const zeroUs = Math.max(...Array.from({ length: 20 }, () => systemClock.nowUs() - nowUs()));
  return kernel && { ...kernel, zeroUs: kernel.zeroUs + zeroUs, errorUs: kernel.errorUs + 2 };
}
