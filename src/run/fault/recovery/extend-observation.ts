import { maxExtensionMs } from '../../../expectations/observation-windows.ts';
import { formatMs } from '../../../model/duration.ts';
import type { TopologyContext } from '../../context.ts';
import type { Load } from '../../load/recorded-load.ts';
import { timingOf } from '../../watch/fault-timing.ts';
import { stalePolls } from '../../watch/fresh-polls.ts';
import { askChecker } from '../judge/judge.ts';

type CountedLoad = Pick<Load, 'acknowledged' | 'acknowledgedByStart'>;

/** Each look replays the evidence, which takes CPU from the servers. */
const lookEveryMs = 1000;

/**
 * After a fault's stability window, goes on watching under load while the checker lacks a clean
 * window, requests or connections. What happened before stays in the evidence and is judged.
 */
export async function extendObservation(
  context: TopologyContext,
  load: CountedLoad,
): Promise<void> {
  context.state.extensionLeftMs = maxExtensionMs + timingOf(context).stableMs;
  await extendWindow(context, load);
}

/** The same for what has happened since, within what is left of the bound. */
export async function extendWindow(context: TopologyContext, load?: CountedLoad): Promise<void> {
  const limitMs = context.state.extensionLeftMs;
  if (limitMs <= 0) return;
  const waitedMs = await waitWhile(context, 'extending the observation', limitMs, () =>
    askChecker(
      context,
      'observationShortfall',
      load?.acknowledged.size ?? 0,
      load?.acknowledgedByStart,
    ),
  );
  context.state.extensionLeftMs = limitMs - waitedMs;
}

/**
 * Postpones a fault until the one before it has been watched for long enough, and the state that it
 * will be compared with is known. At the bound the run goes on, and the checker says what is missing.
 */
export async function awaitBaseline(context: TopologyContext, load: CountedLoad): Promise<void> {
  await extendWindow(context, load);
  const waitedMs = await waitWhile(
    context,
    'postponing the fault',
    maxExtensionMs,
    async () => stalePolls(context) ?? askChecker(context, 'baselineShortfall'),
  );
  // A silence of the observer has interrupted the last fault's window too.
  if (waitedMs > 0) await extendWindow(context, load);
  context.state.extensionLeftMs = 0;
}

const maxWarmUpMs = 20_000;

/** Gives an app whose requests still fail more time to warm up before the first fault. */
export async function awaitWarmUp(context: TopologyContext): Promise<void> {
  await waitWhile(context, 'postponing the fault', maxWarmUpMs, async () => {
    const failing = await askChecker(context, 'failingBaseline');
    // A refusal of the built-in app is the set-up's failure, and no wait is for a failure to end.
    const isFinal = context.setup.app.own && failing?.refusal;
    return failing === null || isFinal ? null : 'requests to the app keep failing';
  });
}

/** Waits until nothing is lacking or the limit is reached, and notes it. Returns the ms waited. */
async function waitWhile(
  { clock, signal, progress, recorder }: TopologyContext,
  action: string,
  limitMs: number,
  shortfall: () => Promise<string | null>,
): Promise<number> {
  const reason = await shortfall();
  if (reason === null) return 0;
  progress.say(`${action} by up to ${formatMs(limitMs)}: ${reason}`);
  const startUs = clock.nowUs();
  const waitedMs = () => (clock.nowUs() - startUs) / 1000;
  let lacking: string | null = reason;
  while (lacking !== null && waitedMs() < limitMs) {
    progress.status(lacking);
    await clock.sleep(lookEveryMs, signal);
    lacking = await shortfall();
  }
  const end = lacking === null ? '' : `; at the limit: ${lacking}`;
  recorder.record({
    kind: 'note',
    text: `${action} took ${formatMs(waitedMs())}: ${reason}${end}`,
  });
  return waitedMs();
}
