import { chartOriginOf, objectName } from '../../kube/manifest-source.ts';
import type { AnchoredPlace } from '../../model/event/places.ts';
import { canonicalJson, fieldAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { type AnchoredOrigin, originsOf, placesOf } from '../places.ts';
import { ephemeralFolder } from '../server/mistakes.ts';
import type { Origin } from '../server/pod.ts';
import { serversOf } from '../server/server.ts';
import { valueThatSets } from './value-match.ts';
import { provenValue, type ValueQuestion } from './value-probe.ts';

/** As `placesOf`, and a place in a chart names the value that is shown to set it. */
export async function placesWithChartValues(
  setup: Parameters<typeof placesOf>[0],
): Promise<readonly AnchoredPlace[]> {
  const values = new Map<string, string | null>();
  for (const anchored of originsOf(setup)) {
    const question = questionAbout(anchored);
    if (question) values.set(keyOf(anchored), await provenValue(question));
  }
  return placesOf(setup, (anchored) => values.get(keyOf(anchored)) ?? null);
}

function keyOf({ anchor, origin: { object, path, line } }: AnchoredOrigin): string {
  return JSON.stringify([anchor, objectName(object), path, line]);
}

function questionAbout({ anchor, workload, origin }: AnchoredOrigin): ValueQuestion | null {
  const { object, path, line } = origin;
  const chart = chartOriginOf(object);
  if (!chart) return null;
  if (anchor === 'ephemeral-data-volume') {
    return { chart, candidate: null, isDefect: true, stateIn: (all) => volumeState(all, workload) };
  }
  const stateIn = (all: readonly KubeObject[]) => {
    const rendered = all.find((one) => objectName(one) === objectName(object));
    if (!rendered) return 'unknown';
    return contentAt({ ...origin, object: rendered }) === contentAt(origin) ? 'same' : 'changed';
  };
  const candidate = valueThatSets(chart.values, object, path, line);
  return { chart, candidate, isDefect: false, stateIn };
}

function volumeState(objects: readonly KubeObject[], name: string) {
  const server = serversOf(objects).find(
    ({ kind, workload }) => kind === 'data' && workload.metadata.name === name,
  );
  if (!server) return 'unknown';
  return ephemeralFolder(server) === null ? 'gone' : 'same';
}

/** A line of a text, an argument with the one after it, or a field. */
function contentAt({ object, path, line }: Origin): string | undefined {
  const field = fieldAt(object, path);
  if (line !== undefined) return String(field).split('\n')[line];
  const index = path.at(-1);
  const isOption = typeof index === 'number' && /^--\S+$/.test(String(field));
  const next = isOption ? fieldAt(object, [...path.slice(0, -1), index + 1]) : null;
  return canonicalJson([field ?? null, next ?? null]);
}
