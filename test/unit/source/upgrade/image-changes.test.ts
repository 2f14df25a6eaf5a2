import { chmodSync, readFileSync, symlinkSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { InfrastructureError } from '../../../../src/model/errors.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { prepareSetup } from '../../../../src/run/setup/prepare.ts';
import {
  providerForImageChanges,
  untestedImages,
} from '../../../../src/source/target/choose-provider.ts';
import { plan } from '../../checker/script-plan.ts';
import { folderOf } from '../../kube/manifest-files.ts';

/**
 * Goal: no image change passes unsaid on the embedded provider with one program on both sides. Method:
 * empty files in place of the servers.
 */

const manifests = readFileSync(
  join(import.meta.dirname, '../../../fixtures/upgrade/standalone.yaml'),
  'utf8',
);

interface Change {
  /** The server's image in the new set-up; left out for `--to-image`. */
  readonly image?: string;
  /** `DIR` stands for the folder of the programs. */
  readonly toImage?: string;
  readonly mapped?: readonly [from: string, to: string];
}

async function prepared(name: Plan['provider']['name'], { image, toImage, mapped }: Change) {
  const dir = await folderOf({
    'old.yaml': manifests,
    'new.yaml': manifests.replace('redis:7.0', image ?? ''),
    'redis-server': '',
    'redis-server-next': '',
  });
  chmodSync(join(dir, 'redis-server'), 0o755);
  symlinkSync('redis-server', join(dir, 'redis-server-link'));
  vi.stubEnv('PATH', `${dir}${delimiter}${process.env.PATH}`);
  const pair = (from: string, to: string) => [{ from, to: to.replace('DIR', dir) }];
  const images = mapped ? pair(...mapped) : [];
  const given: Plan = {
    ...plan,
    provider: { ...plan.provider, name },
    setup: { ...plan.setup, topology: null, manifests: join(dir, 'old.yaml'), images },
    faults: toImage
      ? { ...plan.faults, name: 'image-upgrade', toImages: pair('redis:7.0', toImage) }
      : { ...plan.faults, name: 'upgrade', toManifests: join(dir, 'new.yaml') },
  };
  const setup = await prepareSetup(given, 'r1', { namespace: 'default', clusterScoped: 'allow' });
  return { given, setup };
}

async function providerFor(name: Plan['provider']['name'], change: Change, fromBase = false) {
  const { given, setup } = await prepared(name, change);
  const marked = { ...given, faults: { ...given.faults, fromBase } };
  return providerForImageChanges(marked, setup.imageChanges ?? [], () => {});
}

test.each([
  ['embedded', 'embedded', [expect.stringContaining('from redis:7.0 to redis:6.0')]],
  ['auto', 'kind', []],
] as const)(
  "a pull request's new image with provider %s runs on %s",
  async (name, chosen, lines) => {
    const change = { image: 'redis:6.0' };
    expect(await providerFor(name, change, true)).toBe(chosen);
    const { given, setup } = await prepared(name, change);
    expect(await untestedImages(given, setup)).toEqual(lines);
  },
);

test.each<[Change, string]>([
  [{ image: 'redis:6.0' }, '--image redis:6.0=/path/'],
  [{ toImage: 'redis:6.0' }, '--to-image redis:7.0=/path/'],
])('%j is refused on embedded with the way out, and auto takes kind', async (change, flag) => {
  const error = await providerFor('embedded', change).catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(InfrastructureError);
  expect(String(error)).toContain('--provider kind');
  expect(String(error)).toContain(flag);
  expect(await providerFor('auto', change)).toBe('kind');
});

test.each<Change>([
  { image: 'redis:8.0', mapped: ['redis', 'DIR/redis-server-next'] },
  { image: 'redis:8.0', mapped: ['redis:8.0', 'DIR/redis-server-link'] },
  { toImage: 'DIR/redis-server' },
])('%j names one program twice, which kind could not run either', async (change) => {
  await expect(providerFor('auto', change)).rejects.toThrow('the same program for both');
});

test.each<Change>([
  { image: 'docker.io/library/redis:7.0' },
  { image: 'redis:8.0', mapped: ['redis:8.0', 'DIR/redis-server-next'] },
  { toImage: 'DIR/redis-server-next' },
])('%j stays on embedded', async (change) => {
  expect(await providerFor('auto', change)).toBe('embedded');
});
