/** Finds what an error of kustomize must not repeat. The set-up's secrets are not known yet. */

import { dirname } from 'node:path';
import { leavesOf } from '../../kube/helm/values-tree.ts';
import { documentsIn, referencesOf } from '../../kube/kustomize/tree.ts';
import { parseYaml, type YamlPath } from '../../model/yaml/document.ts';
import { Repository } from '../gitops/repository.ts';

/** The fields by which an error says which object or which of its parts is meant. */
const namingFields: readonly unknown[] = [
  ...['apiVersion', 'group', 'version', 'kind', 'name', 'namespace'],
  ...['op', 'path', 'from', 'fieldPath', 'fieldPaths'],
];
/** A shorter value is a word of the message by chance too often. */
const minValueLength = 6;

/** The texts of a kustomization, its bases and the files that they name, and the values within them. */
export async function inputsOf(
  root: string,
  folder: string,
): Promise<{ values: string[]; texts: string[] }> {
  const repository = new Repository(root);
  const [values, texts]: [string[], string[]] = [[], []];
  for await (const { file, path } of referencesOf(folder)) {
    if (path !== file) continue;
    for (const [at, leaf] of leavesOf(await documentsIn(file))) {
      const text = String(leaf);
      const named = repository.inside(dirname(file), text);
      const content = named === null ? null : repository.text(named);
      const isData = at.includes('literals') || at.includes('valuesInline');
      if (content === null && (isData || /\s|^[\w.]+=|^[[{]/.test(text)))
        // A value may stand where the name of a Secret's file belongs.
        values.push(
          text,
          ...(at.includes('secretgenerator') ? text.split(/=(.+)/s, 2).slice(1) : []),
        );
      // kustomize takes a line of an env file that lacks its key for a key.
      const keyless = at.includes('envs') ? (content?.match(/^[^=\r\n]+$/gm) ?? []) : [];
      for (const value of [...keyless, ...valuesIn(content ?? text)])
        if (value.length >= minValueLength) values.push(value);
      texts.push(content ?? text);
    }
  }
  return { values, texts };
}

/** Each value of an env file, or of a document and the documents within it, unless it is a name. */
function* valuesIn(text: string): Generator<string> {
  for (const [, value = ''] of text.matchAll(/^[\w.-]+=(.+)$/gm)) yield value;
  for (const [at, leaf] of leavesOf(documentsOf(text))) {
    // The first step is the document, so a text without structure has no other.
    if (at.length < 2 || typeof leaf !== 'string' || isName(at)) continue;
    yield leaf;
    if (leaf.length < text.length) yield* valuesIn(leaf);
  }
}

function isName(at: YamlPath): boolean {
  const isData = at.includes('data') || at.includes('stringData');
  return !isData && namingFields.includes(at.findLast((step) => typeof step === 'string'));
}

function documentsOf(text: string): unknown[] {
  try {
    return parseYaml(text, '', 'kubernetes').map(({ value }) => value);
  } catch {
    return [];
  }
}
