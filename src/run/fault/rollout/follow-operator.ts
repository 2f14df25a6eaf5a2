/**
 * Follows an operator's rollout by watching the objects that it owns, because the custom resource's
 * status does not show progress.
 */

import { isDeepStrictEqual } from 'node:util';
import { compareWorkloads } from '../../../expectations/arrival.ts';
import { operatorCycleMs } from '../../../expectations/green-within.ts';
import { changedSettings, compareSettings } from '../../../expectations/kept-settings.ts';
import { rolloutObstacle } from '../../../fault/pods/rolling-restart.ts';
import { declaredPodNames } from '../../../kube/declared-pods.ts';
import { objectName } from '../../../kube/manifest-source.ts';
import { isAtRest, type OwnedWorkload, outdatedPods } from '../../../kube/owned-workloads.ts';
import { podState } from '../../../kube/pod-state.ts';
import type { OperatorRollout, Resize } from '../../../model/event/fault.ts';
import { replicasOf } from '../../../model/kube/workload.ts';
import { partOfPod } from '../../../source/parts/part.ts';
import { sentinelContainer } from '../../../source/server/signs.ts';
import type { Setup } from '../../../source/setup.ts';
import { sumOfResizes } from '../../../source/upgrade/rollout.ts';
import { resized } from '../../../topology/resize.ts';
import type { Expectation } from '../../../topology/topology.ts';
import type { OperatorState, TopologyContext } from '../../context.ts';
import { readAllSettings } from '../../evidence/server-settings.ts';
import { listOwnedWorkloads, workloadDigests } from '../../evidence/workload-digests.ts';
import { watchForGivingUp } from '../../setup/start/give-up.ts';
import { summarise } from '../../setup/start/settle.ts';
import { showWait } from '../../watch/shown-wait.ts';
import { stallExtension } from '../../watch/stall-aware-wait.ts';
import { RolloutProgress } from './rollout-progress.ts';

const pollMs = 500;
const readSettingsEveryMs = 5000;

export interface Followed extends Pick<OperatorRollout, 'end' | 'actions' | 'actedUs' | 'idleMs'> {
  readonly workloads: readonly OwnedWorkload[];
  readonly resize: Resize;
  /** When the operator or a pod last made progress, µs since run start. */
  readonly lastUs: number;
}

/**
 * Waits until nothing has changed for an operator's cycle. While pods or settings still lack the
 * change, it waits for `withinMs` on top of that.
 * @param onPoll may throw, which ends the wait
 */
export async function followOperator(
  context: TopologyContext,
  before: OperatorState & { readonly expectation: Expectation },
  withinMs: number,
  onPoll: (workloads: readonly OwnedWorkload[]) => void,
): Promise<Followed> {
  const { topology, recorder, clock, signal } = context;
  const progress = new RolloutProgress(context, operatorCycleMs + withinMs);
  const givesUp = watchForGivingUp(context);
  using shown = showWait(context);
  const actions = new Set<string>();
  const layouts = new Set([layoutOf(before.expectation)]);
  let actedUs = 0;
  const noteAction = (action: string): void => {
    actions.add(action);
    actedUs = recorder.nowUs();
    context.progress.status(`the operator ${action}`);
    progress.advance();
  };
  let { settings } = before;
  let readUs = recorder.nowUs();
  let rest: { readonly sinceUs: number; leftMs(): number } | null = null;
  for (;;) {
    const workloads = await listOwnedWorkloads(context);
    onPoll(workloads);
    const areAtRest = workloads.every(isAtRest);
    if (areAtRest && recorder.nowUs() - readUs >= readSettingsEveryMs * 1000) {
      settings = await readAllSettings(context);
      readUs = recorder.nowUs();
    }
    const now = { workloads, settings };
    // Each action counts once, so that an operator that changes a value back and forth has an end.
    for (const action of actionsBetween(before, now)) if (!actions.has(action)) noteAction(action);
    const isStalled = await progress.isStalled(workloads.flatMap(({ pods }) => pods.map(podState)));
    const resize = resizeBetween(context.setup, before.workloads, workloads);
    const violations = topology.violations(
      recorder.world,
      resized(topology, before.expectation, resize),
    );
    const isWhole = areAtRest && violations.length === 0;
    const layout = isWhole ? layoutOf(topology.expect(recorder.world)) : null;
    if (layout !== null && !layouts.has(layout)) {
      layouts.add(layout);
      noteAction('moved slots');
    }
    // An operator may itself wait for a whole topology before its next step.
    if (rest === null || rest.sinceUs < progress.lastUs) rest = isWhole ? beginRest(context) : null;
    const { lastUs } = progress;
    const result = (end: Followed['end']): Followed => {
      const idleMs = Math.round((recorder.nowUs() - lastUs) / 1000);
      return { end, actions: [...actions], actedUs, idleMs, workloads, resize, lastUs };
    };
    const isResting = rest !== null && rest.leftMs() > 0;
    if (rest !== null && !isResting && areAtRest) {
      const end = rolloutEnd(context, workloads);
      const isDone = end === 'left-to-owner' || (end === 'ended' && hasArrived(context, now));
      if (isDone || isStalled) return result(end);
    }
    if ((isStalled && !isResting) || givesUp(violations)) return result('stalled');
    shown.update(
      rest !== null && isResting
        ? { what: "the operator's next step, if it has one", leftMs: rest.leftMs }
        : {
            what: 'the operator to carry the change out',
            seen: violations.length > 0 ? summarise(violations) : '',
            leftMs: () => progress.leftMs(),
          },
    );
    await clock.sleep(pollMs, signal);
  }
}

/** A cluster's shards are named after their slots. */
function layoutOf({ shards }: Expectation): string {
  return shards
    .map(({ name }) => name)
    .sort()
    .join(' ');
}

function beginRest(context: TopologyContext): { readonly sinceUs: number; leftMs(): number } {
  const { recorder } = context;
  const sinceUs = recorder.nowUs();
  const stalledMs = stallExtension(context, operatorCycleMs);
  let leftMs = operatorCycleMs;
  return {
    sinceUs,
    leftMs() {
      // A later stall does not begin a finished rest again.
      if (leftMs > 0) leftMs = operatorCycleMs + stalledMs() - (recorder.nowUs() - sinceUs) / 1000;
      return leftMs;
    },
  };
}

/** Specs are compared and not generations, which rise whenever a Deployment's annotations are rewritten. */
function actionsBetween(before: OperatorState, now: OperatorState): readonly string[] {
  const uids = new Set(
    now.workloads.flatMap(({ pods }) => pods.map(({ metadata }) => metadata.uid)),
  );
  const ofWorkloads = now.workloads.flatMap(({ name, object, pods }) => {
    const old = before.workloads.find((one) => one.name === name);
    if (!old || old.object?.metadata.uid !== object?.metadata.uid) return `created ${name}`;
    if (object === null && pods.length > old.pods.length) return `added to ${name}`;
    return isDeepStrictEqual(old.object?.spec, object?.spec) ? [] : `changed ${name}`;
  });
  const ofPods = before.workloads
    .flatMap(({ pods }) => pods)
    .flatMap(({ metadata }) => (uids.has(metadata.uid) ? [] : `stopped pod ${metadata.name}`));
  const ofSettings = now.settings.flatMap((server) =>
    changedSettings(before.settings, server).map((name) => `set ${name} on ${server.pod}`),
  );
  return [...ofWorkloads, ...ofPods, ...ofSettings];
}

/** How a rollout has ended whose pods are all ready. */
function rolloutEnd(
  { setup }: TopologyContext,
  workloads: readonly OwnedWorkload[],
): Followed['end'] {
  const waiting = workloads.filter((one) => outdatedPods(one).length > 0);
  if (waiting.length === 0) return 'ended';
  // Many operators set OnDelete themselves, and then delete the pods one by one.
  const isOwnersChoice = ({ object }: OwnedWorkload): boolean => {
    if (object === null || rolloutObstacle(object) === null) return false;
    const owner = setup.owners?.get(objectName(object));
    const resource = setup.upgrade?.byOperator?.next.objects.find(
      (one) => objectName(one) === owner,
    );
    return /"(OnDelete"|partition":[1-9])/.test(JSON.stringify(resource?.spec ?? {}));
  };
  return waiting.every(isOwnersChoice) ? 'left-to-owner' : 'abandoned';
}

/** True also without a fresh install, where nothing says what to wait for. */
function hasArrived(context: TopologyContext, { workloads, settings }: OperatorState): boolean {
  const { events } = context.recorder;
  const fresh = events.find((one) => one.kind === 'fresh-install');
  const base = events.find((one) => one.kind === 'server-settings');
  if (!fresh?.digests || !base?.digests) return true;
  const upgraded = workloadDigests(
    workloads,
    context.setup.upgrade?.byOperator?.next.objects ?? [],
    context,
  );
  const { missing } = compareWorkloads({ base: base.digests, upgraded, fresh: fresh.digests });
  const { kept } = compareSettings({
    base: base.servers,
    upgraded: settings,
    fresh: fresh.servers,
  });
  return missing.length + kept.length === 0;
}

/** A pod under a new name is a replacement as long as an old name of its workload has gone. */
function resizeBetween(
  setup: Setup,
  before: readonly OwnedWorkload[],
  now: readonly OwnedWorkload[],
): Resize {
  const namesIn = (workload: OwnedWorkload | undefined): readonly string[] =>
    workload?.object?.kind === 'StatefulSet'
      ? declaredPodNames(workload.object)
      : (workload?.pods ?? []).map(({ metadata }) => metadata.name);
  const resizes = [...new Set([...before, ...now].map(({ name }) => name))].flatMap((name) => {
    const [old, next] = [before, now].map((all) => all.find((one) => one.name === name));
    const pod = old?.pods[0] ?? next?.pods[0];
    const part = pod && partOfPod(pod, setup);
    if (!pod || (part !== 'redis' && part !== 'sentinel')) return [];
    const gone = namesIn(old).filter((one) => !namesIn(next).includes(one));
    const come = namesIn(next).filter((one) => !namesIn(old).includes(one));
    // A Deployment has more or fewer pods than it wants while it rolls.
    const countOf = (one: OwnedWorkload | undefined): number =>
      one?.object ? replicasOf(one.object) : namesIn(one).length;
    const growth = countOf(next) - countOf(old);
    const added = come.slice(0, Math.max(0, growth));
    return {
      addedServers: part === 'redis' ? added : [],
      addedSentinels: sentinelContainer(pod) === null ? [] : added,
      removed: gone.slice(0, Math.max(0, -growth)),
    };
  });
  return sumOfResizes(resizes);
}
