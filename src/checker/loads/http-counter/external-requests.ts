import type { ProbePlan } from '../../../model/application/probes/probe.ts';
import type { Span } from '../../../model/duration.ts';
import type { AppEvent, PageProbe } from '../../../model/event/counter.ts';
import { ofKind, type RunIndex } from '../../run-index.ts';

/** An upper bound on the increments that external clients made to a key of the user's app. */
interface ExternalRequests {
  readonly max: number;
  /** The part of them that observed traffic and the manifests' probes explain. */
  readonly seen: number;
  /** For people: `readinessProbe of web/app`. */
  readonly text: string;
}

/**
 * How many requests a prober may make in addition to its schedule: when its pod starts, and at the
 * edges of the period.
 */
const extraProbes = 2;

/**
 * Rule of three: no event in a window bounds the rate at 3 per window (95 %).
 */
const ruleOfThree = 3;

/**
 * How many increments others may have made between the first and the last read of a key: the
 * kubelet's probes of the page according to the manifests, the plan's probes, the growth that was seen
 * before the load, and as many as may have been missed there. Null when it was not measured (reports
 * of an earlier version); zero for our own app and for a page that was ours alone.
 */
export function externalRequestBound(run: RunIndex, key: string): ExternalRequests | null {
  const app = ofKind(run.events, 'app').at(-1);
  if (app?.own || app?.exclusive) return { max: 0, seen: 0, text: '' };
  if (app?.visitors === undefined || app.rest === undefined) return null;
  const fromUs = ofKind(run.events, 'initial').find((event) => event.key === key)?.atUs;
  const toUs = ofKind(run.events, 'counter-read').findLast((event) => event.key === key)?.atUs;
  if (fromUs === undefined || toUs === undefined) return { max: 0, seen: 0, text: '' };
  const overMs = Math.max(0, toUs - fromUs) / 1000;
  const probed = app.visitors.reduce((sum, probe) => sum + maxProbes(probe, overMs), 0);
  const { grown, overMs: restMs } = app.rest;
  // The growth before the load is only a sample, so its own spread is added before it is scaled to
  // the length of the run.
  const scaled = (count: number) => Math.ceil((count * overMs) / Math.max(1, restMs));
  const seen = Math.max(probed, grown === 0 ? 0 : scaled(grown + Math.sqrt(grown) + 1));
  const tries = triesBetween(run, app, { fromUs, toUs });
  const text =
    app.visitors.length > 0
      ? app.visitors.map(({ name }) => name).join(', ')
      : grown > 0
        ? `external traffic that added ${grown} in ${Math.round(restMs / 1000)} s before the load`
        : `external traffic that was not seen in the ${Math.round(restMs / 1000)} s before the load`;
  const ofProbes = tries.all > 0 ? ["the tries of the plan's probes"] : [];
  return {
    max: Math.max(seen, scaled(grown + ruleOfThree)) + tries.all,
    seen: seen + tries.ofPage,
    text: [...(seen === 0 && tries.ofPage > 0 ? [] : [text]), ...ofProbes].join(', or '),
  };
}

/**
 * The tries of the plan's probes, which begin after the page's growth was measured. Any of them may
 * request the page, and one with its URL does.
 */
function triesBetween(
  { events, plan }: RunIndex,
  { service, page }: AppEvent,
  { fromUs, toUs }: Span,
): { readonly all: number; readonly ofPage: number } {
  const pathOf = (text = ''): string => text.replace('POST ', '').split('?')[0] ?? '';
  const count = ({ name }: ProbePlan): number => {
    const own = ofKind(events, 'probe-tries').filter(({ probe }) => probe === name);
    // The end of the run may cut one more short in each pod, which is not recorded.
    const cutShort = own.findLast(({ pods }) => pods)?.pods?.length || 1;
    const all = own.flatMap(({ tries }) => tries);
    return cutShort + all.filter(({ startUs, endUs }) => endUs >= fromUs && startUs <= toUs).length;
  };
  const total = (some: readonly ProbePlan[]): number =>
    some.reduce((sum, probe) => sum + count(probe), 0);
  const { probes = [] } = plan;
  const ofPage = probes.filter(
    ({ target }) =>
      target.kind === 'url' &&
      target.service.split('.')[0] === service &&
      pathOf(target.path) === pathOf(page?.path),
  );
  return { all: total(probes), ofPage: total(ofPage) };
}

function maxProbes({ count, periodMs }: PageProbe, overMs: number): number {
  return count * (Math.ceil(overMs / Math.max(1, periodMs)) + extraProbes);
}
