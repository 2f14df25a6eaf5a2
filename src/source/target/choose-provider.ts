import { isProgramPath } from '../../kube/image-name.ts';
import { InfrastructureError } from '../../model/errors.ts';
import type { Plan, ProviderName } from '../../model/plan.ts';
import type { ImageChange } from '../upgrade/image-changes.ts';

/**
 * The provider that a plan means; `auto` is embedded where it can run and can tell apart the images
 * of an upgrade, otherwise kind.
 * @throws InfrastructureError when the requested provider cannot run here, with a remedy
 */
export async function chooseProvider(
  plan: Plan,
  signal: AbortSignal,
  imageChanges: readonly ImageChange[] = [],
  say: (line: string) => void = () => {},
): Promise<ProviderName> {
  const { name } = plan.provider;
  if (name === 'kind' || name === 'kubeconfig') return name;
  const { probeEmbedded } = await import('../../provider/embedded/probe.ts');
  const probe = await probeEmbedded(signal);
  if (probe.ok) return providerForImageChanges(plan, imageChanges, say);
  if (name === 'auto' && plan.setup.images.length === 0) return 'kind';
  throw new InfrastructureError(
    `the embedded provider cannot run here: ${probe.reason}; ${probe.remedy}; or use --provider kind`,
  );
}

/**
 * The choice on a machine that can run the embedded provider.
 * @throws InfrastructureError when that would not test an image change, and kind is no way out
 */
export async function providerForImageChanges(
  plan: Plan,
  imageChanges: readonly ImageChange[],
  say: (line: string) => void,
): Promise<ProviderName> {
  const untested = await untestedImageChange(imageChanges);
  if (untested === null) return 'embedded';
  const { why, mapping } = untested;
  const targets = [...plan.setup.images, ...(plan.faults.toImages ?? [])].map(({ to }) => to);
  // kind cannot run a local program in place of an image.
  if (plan.provider.name === 'auto' && !targets.some(isProgramPath)) {
    say(`${why}: using kind; to do without it, ${mapping}`);
    return 'kind';
  }
  throw new InfrastructureError(`${why}; use --provider kind, or ${mapping}`);
}

/** The first change for whose two images the embedded provider has one program; null without one. */
async function untestedImageChange(
  changes: readonly ImageChange[],
): Promise<{ readonly why: string; readonly mapping: string } | null> {
  if (changes.length === 0) return null;
  const { localServerOf } = await import('../../provider/embedded/local-server.ts');
  for (const { workload, from, to, running, flag } of changes) {
    const [before, after] = running.map(localServerOf);
    if (before === null || before !== after) continue;
    return {
      why: `${workload} changes from ${from} to ${to}, but the embedded provider would run the same program for both (${before}), which tests nothing of that change`,
      mapping: `name the server of the new version: ${flag}=/path/to/redis-server`,
    };
  }
  return null;
}
