import { Document } from 'yaml';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { hiddenPlaces } from './hidden-places.ts';
import type { Redact } from './redact.ts';
import { isToolObject } from './redis-parts.ts';
import { hideSecretForms } from './secret-lines.ts';

/** The text of a report's manifests.yaml. */
export function storedManifests(objects: readonly KubeObject[], redact: Redact): string {
  const places = Map.groupBy(hiddenPlaces(objects), ({ object }) => object);
  const texts = objects.map((object) => {
    // No YAML aliases: redacting one path would also change every alias of that node.
    const document = new Document(withoutContent(object), { aliasDuplicateObjects: false });
    for (const { path, shown } of places.get(object) ?? []) document.setIn(path, shown);
    return document.toString({ lineWidth: 0 });
  });
  return hideSecretForms(redact(texts.join('---\n')));
}

function withoutContent(object: KubeObject): KubeObject {
  if (object.kind === 'Secret') return { ...object, data: '(left out)', stringData: '(left out)' };
  if (object.kind !== 'ConfigMap' || !isToolObject(object)) return object;
  return {
    ...object,
    data: { 'pod.cjs': '(the hit-counter and observer program of this version)' },
  };
}
