/** Runs an image that cannot be had as its public original. The manifests keep the declared one. */

import { isPullSecret, mapImages } from '../../kube/images.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { allImagesOf, originalsIn } from '../../kube/original-image.ts';
import { withReplacedImages } from '../../kube/replaced-images.ts';
import { containersIn } from '../../kube/resolved/containers.ts';
import { declaredSecrets } from '../../kube/resolved/declared-secrets.ts';
import { InfrastructureError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Plan } from '../../model/plan.ts';
import {
  type PullRefusal,
  type ReplacedImage,
  refusalTexts,
  replacementText,
} from '../../model/report.ts';
import type { ImagePulls, Provider } from '../../provider/provider.ts';
import type { Setup } from '../../source/setup.ts';
import {
  imageSource,
  type NewImages,
  newImagesBetween,
} from '../../source/upgrade/image-changes.ts';

type Declared = Pick<Setup, 'objects'> & Partial<Setup>;
type Replace = NonNullable<Provider['replaceImages']>;

interface Replacing {
  readonly plan: Plan;
  readonly setup: Declared;
  /** What a pull request brings, if this run tests a fresh install of it. */
  readonly newImages?: NewImages | undefined;
  readonly say: (line: string) => void;
}

/** What has differed from the manifests so far. */
interface Differences {
  replaced(image: ReplacedImage): void;
  notTested(line: string): void;
}

/** The set-up's objects before and after an upgrade or `--to-image`. */
export function bothSides(
  plan: Plan,
  { objects, upgrade }: Declared,
): [KubeObject[], KubeObject[]] {
  const { toImages = [] } = plan.faults;
  const rolled = toImages.length > 0 ? mapImages(objects, toImages, { allowUnused: true }) : null;
  return [[...objects], [...(upgrade?.objects ?? []), ...(rolled?.objects ?? [])]];
}

/** Makes `apply` replace images, except on the user's cluster. */
export function replacingImages(provider: Provider, run: Replacing): Provider {
  if (provider.pulls === undefined && provider.traits.runsImages) return provider;
  const replaced = new Map<string, ReplacedImage>();
  const gaps = new Set<string>();
  const differences: Differences = {
    replaced(entry) {
      if (!replaced.has(entry.image)) run.say(replacementText(entry));
      replaced.set(entry.image, entry);
    },
    notTested(line) {
      if (!gaps.has(line)) run.say(line);
      gaps.add(line);
    },
  };
  const replaceImages = provider.pulls
    ? afterRefusal(provider, provider.pulls, run, differences)
    : withoutRegistry(run, differences);
  return {
    ...provider,
    replaceImages,
    apply: async (objects, signal) => provider.apply(await replaceImages(objects, signal), signal),
    environment() {
      const environment = provider.environment();
      return {
        ...environment,
        gaps: [...(environment.gaps ?? []), ...gaps],
        ...(replaced.size > 0 && { replacedImages: [...replaced.values()] }),
      };
    },
  };
}

function withoutRegistry({ plan, setup }: Replacing, differences: Differences): Replace {
  const declared = bothSides(plan, setup).flat();
  return async (objects) => {
    const { forEmbedded } = await import('../../provider/embedded/adapt-images.ts');
    const adapted = forEmbedded(objects, declared);
    for (const [image, original] of adapted.originals)
      differences.replaced({ image, original, reason: 'no-registry' });
    for (const line of adapted.notes) differences.notTested(line);
    return adapted.objects;
  };
}

/** Each image is decided once, so that applying a workload again does not roll its pods. */
function afterRefusal(
  provider: Provider,
  pulls: ImagePulls,
  { plan, setup, newImages, say }: Replacing,
  differences: Differences,
): Replace {
  const [before, after] = bothSides(plan, setup);
  const brought = new Map([
    ...newImagesBetween(before, after).brought,
    ...(newImages?.brought ?? []),
  ]);
  // A login that moves into a secret store is not lost.
  const stored = declaredSecrets(setup.leftOut ?? []).map(({ name }) => name);
  const lostLogins =
    newImages?.formerLogins.filter(({ metadata }) => !stored.includes(metadata.name)) ?? [];
  const answers = new Map<string, Promise<PullRefusal | 'loaded' | null>>();
  const decisions = new Map<string, Promise<void>>();
  const replacements = new Map<string, string>();
  return async (objects, signal) => {
    const all = [...objects, ...before, ...after];
    const images = new Set(allImagesOf(objects));
    // No registry is asked for an image under the policy Never.
    for (const { spec } of objects.flatMap(containersIn)) {
      if (spec.imagePullPolicy === 'Never') images.delete(String(spec.image));
    }
    const ask = async (image: string): Promise<PullRefusal | 'loaded' | null> => {
      const live = await provider.list('Secret', null, signal);
      const secrets = [...all, ...live.map((secret) => ({ ...secret, kind: 'Secret' }))];
      const refusal = await pulls.refusalOf(image, secrets.filter(isPullSecret), signal);
      return refusal && (await pulls.loadFromHost(image, signal)) ? 'loaded' : refusal;
    };
    const answerFor = (image: string): Promise<PullRefusal | 'loaded' | null> =>
      once(answers, image, () => ask(image));
    const isRefused = async (image: string): Promise<boolean> =>
      ![null, 'loaded'].includes(await answerFor(image));
    const decide = async (image: string, original: string): Promise<void> => {
      const reason = await answerFor(image);
      if (reason === null) return;
      if (reason === 'loaded') {
        replacements.set(image, image);
        return say(`the nodes cannot pull ${image}, so it was loaded from this machine`);
      }
      // This pull leaves the image on the node, so the pods would not show the loss.
      if (lostLogins.length > 0 && (await pulls.refusalOf(image, lostLogins, signal)) === null) {
        throw new InfrastructureError(
          `image ${image} cannot be pulled, because the change removes or alters ${lostLogins.map(objectName).join(', ')}; restore that pull secret, or log in to the registry before the run`,
        );
      }
      const stays = `image ${image} is not replaced although ${refusalTexts[reason]}`;
      const former = brought.get(image);
      if (former && !(await Promise.all(former.map(isRefused))).includes(true)) {
        const could = former.length > 0 ? `, and ${former.join(', ')} can be pulled` : '';
        return say(`${stays}: the change brings it${could}`);
      }
      if (await isRefused(original))
        return say(`${stays}: its original ${original} cannot be pulled either`);
      if (former?.every((one) => imageSource(one) !== imageSource(image))) {
        differences.notTested(
          `whether production can pull ${image}, whose registry the change brings`,
        );
      }
      replacements.set(image, original);
      differences.replaced({ image, original, reason });
    };
    const originals = images.size === 0 ? [] : [...originalsIn(all)];
    await Promise.all(
      originals
        .filter(([image]) => images.has(image))
        .map(([image, original]) => once(decisions, image, () => decide(image, original))),
    );
    return objects.map((object) => withReplacedImages(object, replacements));
  };
}

function once<T>(results: Map<string, T>, key: string, make: () => T): T {
  const result = results.get(key) ?? make();
  results.set(key, result);
  return result;
}
