import { stringify } from 'yaml';
import { ofKind } from '../../checker/run-index.ts';
import { hostStalls, stalledUs } from '../../expectations/host-stall.ts';
import { parseImageName } from '../../kube/image-name.ts';
import type { RunEvent } from '../../model/event.ts';
import type { FaultRecord } from '../../model/fault.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { workloadOf } from '../../model/kube/pod.ts';
import type { Plan } from '../../model/plan.ts';
import { type Environment, notTestedPrefix } from '../../model/report.ts';
import { sha256 } from '../../platform/sha256.ts';
import type { Redact } from '../../redact/redact.ts';
import type { Setup } from '../../source/setup.ts';

/** What report.json says about a run's conditions, so that a trend can tell what changed. */

/** The images that ran; for a container that never started, the one that it asked for. */
export function imagesUnderTest(events: readonly RunEvent[], isOwnApp: boolean): readonly string[] {
  const seen = ofKind(events, 'pod')
    .filter(({ part }) => part !== 'observer' && !(part === 'app' && isOwnApp))
    .filter(({ part, pod }) => part !== 'other' || !pod.name.startsWith('rkc-'))
    .flatMap(({ pod }) =>
      pod.containers.map((one) => ({ ...one, place: `${workloadOf(pod)}/${one.name}` })),
    );
  // A runtime may call a started image by another of its tags.
  const started = new Set(seen.flatMap(({ state, place }) => (state === 'running' ? place : [])));
  const images = seen
    .filter(({ state, place, image }) => image && (state === 'running' || !started.has(place)))
    .map(({ image, imageDigest }) => {
      const { name, tag, digest } = parseImageName(image);
      const pinned = digest ?? imageDigest;
      return `${name}${tag ? `:${tag}` : ''}${pinned ? `@${pinned}` : ''}`;
    });
  return [...new Set(images)].sort();
}

/**
 * A digest of each object that the user gave, which stays the same from run to run. It is taken of
 * the redacted text, because a weak password could be found from its digest.
 */
export function manifestDigests(
  setup: Pick<Setup, 'before' | 'objects' | 'app'>,
  runId: string,
  redact: Redact,
): NonNullable<Environment['manifests']> {
  const isOurs = ({ metadata: { name } }: KubeObject) =>
    name.startsWith('rkc-') || (setup.app.own && name.startsWith('hit-counter'));
  // What an operator creates from the steps' objects has new addresses each time.
  return (setup.before ?? setup.objects)
    .filter((object) => object.kind !== 'Secret' && !isOurs(object))
    .map(({ metadata, ...content }) => {
      // Charts annotate their pods with checksums of Secrets, whose passwords may be random.
      const text = stringify(content, (key, value) => (/^checksum\//.test(key) ? '' : value), {
        sortMapEntries: true,
        lineWidth: 0,
      });
      return {
        object: `${content.kind}/${metadata.name.replaceAll(runId, 'RUN')}`,
        sha256: sha256(redact(text).replaceAll(runId, '')),
      };
    });
}

function renderingDigest(manifests: Environment['manifests'] = []): string {
  const lines = manifests.map(({ object, sha256 }) => `${object} ${sha256}`).sort();
  return sha256(lines.join('\n'));
}

/** A replay runs `setup.render` again, so the stored plan keeps the digest of this run's rendering. */
export function forReplay(plan: Plan, manifests: Environment['manifests']): Plan {
  const render = plan.setup.render && { ...plan.setup.render, sha256: renderingDigest(manifests) };
  return render ? { ...plan, setup: { ...plan.setup, render } } : plan;
}

export function replayRemarks(
  { setup }: Plan,
  manifests: Environment['manifests'],
): readonly string[] {
  const stored = setup.render?.sha256;
  return stored === undefined || stored === renderingDigest(manifests)
    ? []
    : [
        `${notTestedPrefix}the set-up of the run that stored this plan, because setup.render gives other objects now`,
      ];
}

/** How much of the time from each fault to the next write or promotion the host stalled. */
export function stalledShare(events: readonly RunEvent[], faults: readonly FaultRecord[]): number {
  const stalls = hostStalls(events);
  let [allUs, lostUs] = [0, 0];
  for (const { timeline } of faults) {
    if (timeline.injectedMs === null) continue;
    const fromUs = timeline.injectedMs * 1000;
    const toUs = Math.max(timeline.firstOkMs ?? 0, timeline.promotedMs ?? 0) * 1000;
    allUs += Math.max(0, toUs - fromUs);
    lostUs += stalledUs(stalls, fromUs, toUs);
  }
  return allUs === 0 ? 0 : Math.round((100 * lostUs) / allUs) / 100;
}
