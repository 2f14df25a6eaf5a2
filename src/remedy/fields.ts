/** Goals for fields of a container, a pod or a workload. */
import { Document, isScalar, visit } from 'yaml';
import type { ServerFacts } from '../model/server-facts.ts';
import type { FieldGoal } from './goal.ts';

type Scope = Pick<FieldGoal, 'of' | 'container'>;

export interface Field extends Pick<FieldGoal, 'path' | 'value' | 'isAlsoMet'> {
  readonly kind?: 'entry';
}

/** A value as kubectl reads it, with each list of words on one line, and a script as a block. */
export function yamlLines(value: unknown): readonly string[] {
  const document = new Document(value, { version: '1.1', aliasDuplicateObjects: false });
  visit(document, {
    Seq(_, list) {
      const isWord = (item: unknown) => isScalar(item) && !String(item.value).includes('\n');
      list.flow = list !== document.contents && list.items.every(isWord);
    },
  });
  const options = { lineWidth: 0, directives: false, flowCollectionPadding: false };
  return document.toString(options).trimEnd().split('\n');
}

export function fields(
  server: ServerFacts,
  scope: Scope,
  ...all: readonly Field[]
): { readonly goals: readonly FieldGoal[] } {
  return { goals: all.map((field) => ({ kind: 'field', server, ...scope, ...field })) };
}

/** A field as the lines of a catalogue's example. */
export function exampleLines({ kind, path, value }: Field): readonly string[] {
  const leaf: unknown = kind === 'entry' ? [value] : value;
  return yamlLines(path.reduceRight((inner, key) => ({ [key]: inner }), leaf));
}
