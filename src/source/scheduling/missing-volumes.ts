import { objectName } from '../../kube/manifest-source.ts';
import { podSpecOf } from '../../kube/resolved/objects.ts';
import { asList, asMap, asText } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';

/** The warnings for a server's volumes that production supplies and a test cluster does not. */
export function missingVolumes(objects: readonly KubeObject[], workload: KubeObject): string[] {
  const isMissing = (kind: string, name: string) =>
    !objects.some((one) => one.kind === kind && one.metadata.name === name);
  // A claim template takes the place of the volume with its name.
  const templates = asList(asMap(workload.spec).volumeClaimTemplates).map(
    (one) => asMap(asMap(one).metadata).name,
  );
  const start = `${objectName(workload)} will not start without`;
  return asList(podSpecOf(workload).volumes)
    .map(asMap)
    .filter(({ name }) => !templates.includes(name))
    .flatMap(({ name, persistentVolumeClaim, csi }) => {
      const claim = asText(asMap(persistentVolumeClaim).claimName);
      if (claim && isMissing('PersistentVolumeClaim', claim)) {
        return `${start} PersistentVolumeClaim ${claim}; add its file with --manifests, or let --only-redis make a stand-in`;
      }
      const driver = asText(asMap(csi).driver);
      return driver && isMissing('CSIDriver', driver)
        ? `${start} the CSI driver ${driver}; install it in the plan's setup.steps, or test values or an overlay without the volume ${name}`
        : [];
    });
}

/** Whether the workloads have claims, and each binds to a PersistentVolume of the manifests. */
export function hasOnlyStaticVolumes(
  objects: readonly KubeObject[],
  workloads: readonly KubeObject[],
): boolean {
  const ofKind = (wanted: string) => objects.filter(({ kind }) => kind === wanted);
  const claims = workloads.flatMap((workload) => {
    const names = asList(podSpecOf(workload).volumes).map(
      (volume) => asMap(asMap(volume).persistentVolumeClaim).claimName,
    );
    return [
      ...asList(asMap(workload.spec).volumeClaimTemplates),
      ...ofKind('PersistentVolumeClaim').filter(({ metadata }) => names.includes(metadata.name)),
    ];
  });
  const isStatic = (claim: unknown): boolean => {
    const { volumeName, storageClassName } = asMap(asMap(claim).spec);
    // A claim without a class gets the default one, whereas a volume without a class has none.
    return ofKind('PersistentVolume').some(
      ({ metadata, spec }) =>
        metadata.name === volumeName || (asMap(spec).storageClassName ?? '') === storageClassName,
    );
  };
  return claims.length > 0 && claims.every(isStatic);
}
