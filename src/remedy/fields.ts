/** Goals for fields of a container, a pod or a workload, with their printed form. */
import { Document, isScalar, visit } from 'yaml';
import type { ServerFacts } from '../model/server-facts.ts';
import { extended, inNamedContainer, inPodSpec, inSpecOf, replaced } from './forms.ts';
import type { FieldGoal } from './goal.ts';
import type { Correction } from './remedy.ts';

type Scope = Pick<FieldGoal, 'of' | 'container'>;

export interface Field extends Pick<FieldGoal, 'path' | 'value' | 'isAlsoMet'> {
  readonly kind?: 'entry';
  /** A comment above the field in the snippet. */
  readonly note?: string;
}

/** A value as kubectl reads it, with each list of scalars on one line. */
export function yamlLines(value: unknown): readonly string[] {
  const document = new Document(value, { version: '1.1', aliasDuplicateObjects: false });
  visit(document, {
    Seq(_, list) {
      list.flow = list !== document.contents && list.items.every(isScalar);
    },
  });
  const options = { lineWidth: 0, directives: false, flowCollectionPadding: false };
  return document.toString(options).trimEnd().split('\n');
}

/** Without a server, the lines are those of an example. */
export function fieldLines(
  server: ServerFacts | null,
  of: Scope['of'],
  all: readonly Field[],
): readonly string[] {
  return all.flatMap(({ kind, path, value, note }, index) =>
    path.flatMap((key, depth) => {
      const upTo = (keys: readonly string[] = []) => [of, ...keys.slice(0, depth + 1)].join('.');
      const isOpen = upTo(all[index - 1]?.path) === upTo(path);
      const head = (form: typeof extended) =>
        isOpen ? [] : [server ? form(server, upTo(path)) : `${key}:`];
      const indented = (lines: readonly string[], levels = 1) =>
        lines.map((line) => `${'  '.repeat(levels)}${line}`);
      if (depth < path.length - 1) return indented(head(extended), depth);
      const lines =
        kind === 'entry'
          ? [...head(extended), ...indented(yamlLines([value]))]
          : typeof value === 'object'
            ? [...head(replaced), ...indented(yamlLines(value))]
            : yamlLines({ [key]: value });
      return indented([...(note ? [`# ${note}`] : []), ...lines], depth);
    }),
  );
}

export function fields(server: ServerFacts, scope: Scope, ...all: readonly Field[]) {
  const lines = fieldLines(server, scope.of, all);
  const snippet = {
    container: inNamedContainer(scope.container ?? server.container, ...lines),
    pod: inPodSpec(...lines),
    workload: inSpecOf(server.workload.kind, ...lines),
  }[scope.of];
  const goals = all.map(
    ({ note: _, ...field }): FieldGoal => ({ kind: 'field', server, ...scope, ...field }),
  );
  return { goals, snippet } satisfies Correction;
}
