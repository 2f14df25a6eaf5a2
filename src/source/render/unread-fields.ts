/** The fields of Redis's objects in which a placeholder changes nothing about Redis. */

import { isPlainImage } from '../../kube/original-image.ts';
import { containersIn, type DeclaredContainer } from '../../kube/resolved/containers.ts';
import { textsByKey } from '../../kube/resolved/objects.ts';
import { keysOf, referencesOf } from '../../kube/resolved/references.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { asList, asMap, fieldAt, textsIn } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { serversOf } from '../server/server.ts';

type VariableTest = (container: DeclaredContainer, name: string) => boolean;

function textsOf(objects: readonly KubeObject[]): readonly string[] {
  return textsIn(objects.map((object) => [object.spec, [...textsByKey(object).values()]]));
}

/** Tells whether a container of these objects may read a variable. */
export function variableTest(objects: readonly KubeObject[]): VariableTest {
  const texts = textsOf(objects);
  const isMentioned = (name: string) =>
    texts.some(
      (text) => text !== name && (text.split(/\W/).includes(name) || text.includes(`$(${name})`)),
    );
  // Any other image, or a script that the source lacks, may read any variable.
  // The list is copied, because a list's pods stay resolved when its objects change.
  const transparent = serversOf([...objects])
    .filter(
      ({ container, start }) => start.isComplete && isPlainImage(String(container.spec.image)),
    )
    .map(({ container }) => container.spec);
  return ({ spec }, name) =>
    (transparent.includes(spec) ? /^(REDIS|VALKEY)/.test(name) : name !== 'TZ') ||
    isMentioned(name);
}

/** A copy for comparisons, without the variables, keys and annotations that nothing reads. */
export function withoutUnreadFields(given: readonly KubeObject[]): readonly KubeObject[] {
  const objects = structuredClone(given);
  const texts = textsOf(objects);
  const mayRead = variableTest(objects);
  for (const object of objects) removeUnreadKeys(object, objects, mayRead);
  for (const container of objects.flatMap((object) => containersIn(object))) {
    const env = asList(container.spec.env).filter((entry) =>
      mayRead(container, String(asMap(entry).name)),
    );
    Object.assign(container.spec, { env });
  }
  // The downward API hands annotations to a container.
  if (texts.some((text) => text.includes('metadata.annotations'))) return objects;
  for (const one of objects) {
    const metadata =
      one.kind === 'Service' ? one.metadata : fieldAt(one, ['spec', 'template', 'metadata']);
    if (metadata) Object.assign(metadata, { annotations: {} });
  }
  return objects;
}

/** An application's Secret or ConfigMap has many keys, of which Redis may read only its password. */
function removeUnreadKeys(
  object: KubeObject,
  objects: readonly KubeObject[],
  mayRead: VariableTest,
): void {
  const { kind, metadata, type = 'Opaque' } = object;
  if ((kind !== 'Secret' && kind !== 'ConfigMap') || type !== 'Opaque') return;
  const uses = objects
    .flatMap((workload) => containersIn(workload))
    .flatMap((container) => referencesOf(container).map((reference) => ({ container, reference })))
    .filter(({ reference }) => reference.kind === kind && reference.name === metadata.name);
  // An operator, a pod that may ask the API server, or the run itself may read any key.
  const hasOtherReader = objects.some((other) =>
    isCustomResource(other)
      ? textsIn(other.spec).includes(metadata.name)
      : asList(other.rules).some((rule) =>
          textsIn(asMap(rule).resources).some((name) =>
            ['*', `${kind.toLowerCase()}s`].includes(name),
          ),
        ),
  );
  if (uses.length === 0 || hasOtherReader) return;
  const isRead = (key: string): boolean =>
    uses.some(({ container, reference }) => {
      if (keysOf(reference)?.includes(key) === false) return false;
      if (reference.via === 'volume') return true;
      return mayRead(
        container,
        reference.via === 'key' ? reference.variable : reference.prefix + key,
      );
    });
  for (const entries of [object.data, object.stringData, object.binaryData].map(asMap)) {
    for (const key of Object.keys(entries)) if (!isRead(key)) Reflect.deleteProperty(entries, key);
  }
}
