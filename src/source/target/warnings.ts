/** Warns of what a new cluster cannot give the set-up: its kinds, images and IP families. */

import { undefinedResources } from '../../kube/defined-kinds.ts';
import { isPullSecret } from '../../kube/images.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { isWithdrawn, originalsIn, publicRepository } from '../../kube/original-image.ts';
import { containersIn } from '../../kube/resolved/containers.ts';
import { asList, asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Plan } from '../../model/plan.ts';
import { isUsersCluster } from '../../model/provider-traits.ts';
import { gapRemark, type Remark } from '../../model/remark.ts';
import { chooseProvider, type ProviderNeeds } from './choose-provider.ts';

/** This is no refusal, because an operator may define its kinds when it starts. */
export function undefinedKindWarnings(
  { provider, setup }: Plan,
  objects: readonly KubeObject[],
): readonly string[] {
  if (isUsersCluster(provider.name)) return [];
  const kinds = new Set(
    undefinedResources(objects).map((one) => `${one.kind} (${one.apiVersion})`),
  );
  if (kinds.size === 0) return [];
  const unless = setup.steps?.some(({ command }) => command)
    ? "unless a step's command does, "
    : '';
  return [
    `nothing in the plan is seen to define ${[...kinds].join(', ')}; ${unless}install each definition in setup.steps, or leave those objects out`,
  ];
}

/** For a run that would be on embedded, with an operator that cannot start there. */
export async function operatorImageWarnings(
  plan: Plan,
  needs: ProviderNeeds,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { name } = plan.provider;
  if (name === 'kind' || name === 'kubeconfig') return [];
  const { operatorObstacle } = await import('./embedded-obstacle.ts');
  const obstacle = operatorObstacle(plan, needs.objects ?? []);
  if (obstacle === null) return [];
  return name === 'auto' && (await chooseProvider(plan, signal, needs)) === 'kind'
    ? []
    : [obstacle];
}

/** The images that a new cluster cannot pull, as far as the manifests show; one line for each kind. */
export function imageWarnings(
  { provider, setup }: Plan,
  objects: readonly KubeObject[],
): readonly string[] {
  if (setup.existing) return [];
  const originals = originalsIn(objects);
  const containers = objects
    .flatMap(containersIn)
    .map(({ spec, pod }) => ({ image: String(spec.image), pod }))
    .filter(({ image }) => !provider.loadImages.includes(image));
  const withdrawn = [...new Set(containers.map(({ image }) => image))].filter(isWithdrawn);
  const copied = withdrawn.filter((image) => originals.has(image));
  const lost = withdrawn.filter((image) => !originals.has(image));
  // The user's cluster may have the Secret, and so may one on which a step's command has run.
  const mayLogIn = isUsersCluster(provider.name) || setup.steps?.some(({ command }) => command);
  const secrets = objects.filter(isPullSecret).map(({ metadata }) => metadata.name);
  const locked = containers
    .filter(({ pod }) => {
      const names = asList(pod.imagePullSecrets).map((secret) => String(asMap(secret).name));
      return !mayLogIn && names.length > 0 && !names.some((name) => secrets.includes(name));
    })
    .map(({ image }) => image)
    .filter((image) => !originals.has(image) && publicRepository(image) === null);
  const line = (images: readonly string[], text: (names: string) => string): string[] =>
    images.length === 0 ? [] : [text([...new Set(images)].join(', '))];
  const instead = isUsersCluster(provider.name)
    ? `if your cluster cannot pull them, add ${copied.map((image) => `--image ${image}=${originals.get(image)}`).join(' ')}`
    : 'on kind, the run takes the copy in bitnamilegacy';
  return [
    ...line(copied, (names) => `Bitnami has withdrawn ${names}; ${instead}`),
    ...line(
      lost,
      (names) =>
        `Bitnami has withdrawn ${names}, and kept no copy for Debian 10 and older; name another image with --image`,
    ),
    ...line(
      locked,
      (names) =>
        `no public original is known of ${names}, and the manifests lack the pull secret; if kind needs a login, pull each image on this machine and name it with --load-image`,
    ),
  ];
}

/** Names the Services that ask for IPv6 alone, which no cluster of ours has. */
export function untestedFamilies({ provider }: Plan, objects: readonly KubeObject[]): Remark[] {
  const services = objects.filter(({ kind, spec }) => {
    const { ipFamilies, ipFamilyPolicy } = asMap(spec);
    const isSingle = (ipFamilyPolicy ?? 'SingleStack') === 'SingleStack';
    return kind === 'Service' && isSingle && String(ipFamilies) === 'IPv6';
  });
  if (services.length === 0 || isUsersCluster(provider.name)) return [];
  const names = [...new Set(services.map(objectName))].join(', ');
  return [
    gapRemark(`IPv6, the only IP family of ${names}, because the test cluster has only IPv4`),
  ];
}
