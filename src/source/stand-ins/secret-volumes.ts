/** Turns a secret store's CSI volume into the volume of a Secret, which then gets its stand-in. */

import { volumeSecretName } from '../../kube/resolved/declared-secrets.ts';
import { mapsIn, withMaps } from '../../kube/specs.ts';
import { asMap, asText, type JsonMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { SetupPlan } from '../../model/plan.ts';
import type { StandIn } from '../../model/report.ts';
import { secretUses } from './secret-uses.ts';

/** @param ofSteps the objects of the plan's steps */
export function withSecretVolumes(
  { steps = [] }: SetupPlan,
  objects: readonly KubeObject[],
  ofSteps: readonly KubeObject[],
  leftOut: readonly KubeObject[] = [],
): { readonly objects: readonly KubeObject[]; readonly standIns: readonly StandIn[] } {
  const mayBeInstalled = (driver: unknown): boolean =>
    steps.some(({ command }) => command !== undefined) ||
    [...ofSteps, ...objects].some(
      (one) => one.kind === 'CSIDriver' && one.metadata.name === driver,
    );
  const classOf = ({ csi }: JsonMap): string | null => {
    const { driver, volumeAttributes } = asMap(csi);
    const name = asText(asMap(volumeAttributes).secretProviderClass);
    return name && !mayBeInstalled(driver) ? name : null;
  };
  const classes = new Set(objects.flatMap(mapsIn).flatMap((map) => classOf(map) ?? []));
  if (classes.size === 0) return { objects, standIns: [] };
  const replaced = (isOptional: (secretName: string) => boolean): readonly KubeObject[] =>
    objects.map((object) =>
      withMaps(object, (volume) => {
        const name = classOf(volume);
        if (name === null) return volume;
        const secretName = volumeSecretName(name);
        return { name: volume.name, secret: { secretName, optional: isOptional(secretName) } };
      }),
    );
  const required = replaced(() => false);
  const uses = required.flatMap((reader) => secretUses(required, reader));
  // Many pods mount the volume only because the driver then syncs a Secret for their variables.
  const isUnread = (name: string): boolean =>
    !uses.some((use) => use.name === name && use.keys.length > 0);
  // Nothing in the source refers to a Secret with test values for the volume.
  const supplied = leftOut.filter(
    ({ kind, metadata }) =>
      kind === 'Secret' && [...classes].some((one) => volumeSecretName(one) === metadata.name),
  );
  const standIns = [...classes].map((one): StandIn => {
    const name = volumeSecretName(one);
    const content =
      isUnread(name) && !supplied.some(({ metadata }) => metadata.name === name)
        ? `is empty, because the manifests name none of its files; a Secret ${name} would fill it`
        : `has the keys of Secret ${name} as its files`;
    return {
      kind: 'secret',
      name,
      text: `the CSI volume of SecretProviderClass ${one} ${content}`,
    };
  });
  return { objects: [...supplied, ...replaced(isUnread)], standIns };
}
