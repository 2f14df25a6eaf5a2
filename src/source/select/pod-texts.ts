/** What a workload's pods run and are configured with, as text to search. */

import type { SourceIndex } from '../../kube/resolved/objects.ts';
import { resolvePod } from '../../kube/resolved/pod.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import {
  commandOf,
  fillVariables,
  handlerTexts,
  namedFiles,
  revealedValueOf,
  revealedValues,
  withoutComments,
} from '../server/texts.ts';

export interface PodTexts {
  /** Commands, probes and hooks, the files that they name, and the variables that these use. */
  readonly script: string;
  /** The same with every variable and every mounted file. */
  readonly configuration: string;
}

const known = new WeakMap<SourceIndex, Map<KubeObject, PodTexts>>();

export function podTexts(index: SourceIndex, workload: KubeObject): PodTexts {
  const byWorkload = known.get(index) ?? new Map<KubeObject, PodTexts>();
  const texts = byWorkload.get(workload) ?? readTexts(index, workload);
  known.set(index, byWorkload.set(workload, texts));
  return texts;
}

function readTexts(index: SourceIndex, workload: KubeObject): PodTexts {
  const containers = resolvePod(index, workload);
  const parts = containers.map((container) => {
    const handlers = handlerTexts(container).join(' ');
    const named = namedFiles(container, containers).map(({ text }) => text);
    const text = withoutComments([commandOf(container), handlers, ...named].join('\n'));
    const expanded = fillVariables(text, (name) => revealedValueOf(container, name));
    const files = [...container.files.values()].map((file) => withoutComments(file.text));
    const values = revealedValues(container).map((value) => `"value":"${value}"`);
    return {
      script: expanded.replaceAll('\\\n', ' '),
      rest: [...values, ...files].join('\n'),
    };
  });
  const script = parts.map((part) => part.script).join('\n');
  return { script, configuration: [script, ...parts.map(({ rest }) => rest)].join('\n') };
}

/** Whether a text has this name as a whole word; a pod's index may follow. */
export function hasWord(text: string, name: string): boolean {
  return new RegExp(`(?<![\\w.-])${RegExp.escape(name)}(-\\d+)?(?![\\w-])`).test(text);
}
