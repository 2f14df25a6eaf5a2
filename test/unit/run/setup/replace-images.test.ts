import { describe, expect, test } from 'vitest';
import { pullRefusal, whyNotPulled } from '../../../../src/expectations/start-timeouts.ts';
import { mappedImage } from '../../../../src/kube/images.ts';
import { imagesOf } from '../../../../src/kube/pod-template.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import type { ContainerState } from '../../../../src/model/kube/pod.ts';
import type { ProviderName } from '../../../../src/model/plan.ts';
import { providerTraits } from '../../../../src/model/provider-traits.ts';
import type { ImagePulls, Provider } from '../../../../src/provider/provider.ts';
import { replacingImages } from '../../../../src/run/setup/replace-images.ts';
import { embeddedObstacle } from '../../../../src/source/target/embedded-obstacle.ts';
import { imageWarnings } from '../../../../src/source/target/warnings.ts';
import { newImagesBetween } from '../../../../src/source/upgrade/image-changes.ts';
import { planWith, pullSecret, workload } from './image-cases.ts';

interface World {
  readonly name?: ProviderName;
  readonly refused?: readonly string[];
  readonly onHost?: readonly string[];
  readonly base?: readonly KubeObject[];
}

async function deploy(objects: readonly KubeObject[], world: World) {
  const { name = 'kind', refused = [], onHost = [], base } = world;
  const [applied, asked, lines] = [[] as KubeObject[], [] as string[], [] as string[]];
  const pulls: ImagePulls = {
    async refusalOf(image, logins) {
      asked.push(image);
      return refused.includes(image) && logins.length === 0 ? 'denied' : null;
    },
    loadFromHost: async (image) => onHost.includes(image),
  };
  const inner: Partial<Provider> = {
    traits: providerTraits[name],
    ...(name === 'kind' && { pulls }),
    list: async () => [],
    apply: async (some) => void applied.splice(0, applied.length, ...some),
    environment: () => ({ provider: name, kubernetes: '', fidelity: [] }),
  };
  const provider = replacingImages(inner as Provider, {
    plan: await planWith(),
    setup: { objects },
    newImages: base && newImagesBetween(base, objects),
    say: (line) => lines.push(line),
  });
  for (const _ of ['deployment', 'fault']) await provider.apply(objects, AbortSignal.timeout(5000));
  return { ...provider.environment(), images: applied.flatMap(imagesOf), applied, asked, lines };
}

const [withdrawn, legacy] = ['bitnami/redis:7.0', 'bitnamilegacy/redis:7.0'];
const mirror = (tag: string) => `a.invalid/library/redis:${tag}`;

test.each([
  ['a.invalid/redis:7: not found', 'not-found'],
  ['pull access denied, repository does not exist', 'denied'],
  ['dial tcp: lookup a.invalid on 10.0.0.1:53: no such host', 'no-address'],
  ['dial tcp: lookup a.invalid on 10.0.0.1:53: server misbehaving', null],
  ['429 Too Many Requests: denied: try later', null],
  ['dial tcp: i/o timeout', null],
])('%j is the refusal %s', (message, refusal) => {
  expect(pullRefusal(message)).toBe(refusal);
});

test.each([
  ['ErrImagePull', 'dial tcp 127.0.0.1:32000: connect: connection refused', 'no-address'],
  ['ErrImagePull', 'words that no registry has used before', 'no-address'],
  ['ErrImagePull', 'a.invalid/redis:7: not found', 'not-found'],
  ['ErrImagePull', '429 Too Many Requests', null],
  ['InvalidImageName', 'repository name must be lowercase', null],
  ['StartError', 'exec: "/no-such-program"', null],
])('a trial pull that ends in %s, %j, has the answer %s', (reason, message, answer) => {
  expect(whyNotPulled({ reason, message } as ContainerState)).toBe(answer);
});

describe('on kind', () => {
  test('a refused image is replaced and named once', async () => {
    const run = await deploy([workload(withdrawn)], { refused: [withdrawn] });
    expect(run).toMatchObject({
      images: [legacy],
      asked: [withdrawn, legacy],
      replacedImages: [{ image: withdrawn, original: legacy, reason: 'denied' }],
    });
    expect(run.lines).toHaveLength(1);
    // So a move to the legacy copy is still a rollout.
    expect(JSON.stringify(run.applied)).toContain(`declared-images":"${withdrawn}"`);
  });

  test('no registry is asked for an image without an original, or under the policy Never', async () => {
    const never = workload(withdrawn, 'b', { imagePullPolicy: 'Never' });
    expect((await deploy([workload('redis:8.0'), never], {})).asked).toEqual([]);
  });

  test.each<[string, KubeObject[], World]>([
    ['the registry has it', [], {}],
    ['a pull secret gives access', [pullSecret('a.invalid')], { refused: [mirror('7')] }],
    ['the host has a login', [], { refused: [mirror('7')], onHost: [mirror('7')] }],
    ['the original is refused too', [], { refused: [mirror('7'), 'redis:7'] }],
    ["the cluster is the user's", [], { name: 'kubeconfig', refused: [mirror('7')] }],
  ])('an image stays if %s', async (_, more, world) => {
    const run = await deploy([workload(mirror('7')), ...more], world);
    expect([run.images, run.replacedImages]).toEqual([[mirror('7')], undefined]);
  });

  test.each([
    ["the base's image can be pulled", workload('redis:7'), [], mirror('8')],
    ["the base's tag of that mirror can be pulled", workload(mirror('7')), [], mirror('8')],
    ["the base's mirror is refused too", workload(mirror('7')), [mirror('7')], 'redis:8'],
    ['the base has the same image', workload(mirror('8')), [], 'redis:8'],
    ['another workload has that mirror', workload(mirror('7'), 'old'), [mirror('7')], 'redis:8'],
    ['only another registry is refused', workload(withdrawn, 'old'), [withdrawn], mirror('8')],
  ])("a pull request's refused image when %s", async (_, old, refused, image) => {
    const world = { base: [old], refused: [mirror('8'), ...refused] };
    expect((await deploy([workload(mirror('8'))], world)).images).toEqual([image]);
  });

  test('a pull request that removes a working pull secret gets no replacement', async () => {
    const type = 'kubernetes.io/dockerconfigjson';
    const login = { apiVersion: 'v1', kind: 'Secret', type, metadata: { name: 'pull' } };
    const base = [workload(mirror('8')), login];
    const world = { base, refused: [mirror('8')] };
    expect((await deploy(base, world)).images).toEqual([mirror('8')]);
    await expect(deploy([workload(mirror('8'))], world)).rejects.toThrow('alters Secret pull');
  });

  test.each([
    [mirror('8'), 0],
    ['b.invalid/library/redis:7', 1],
  ])('a move from a refused mirror to %s has %d untested parts', async (image, count) => {
    const world = { base: [workload(mirror('7'))], refused: [mirror('7'), image] };
    expect((await deploy([workload(image)], world)).gaps).toHaveLength(count);
  });
});

describe('on embedded', () => {
  const copy = 'a.invalid/cache/redis:7.0';

  test('a copy that starts plainly is accepted, and runs as the official image', async () => {
    const plain = [workload(copy, 'kv', { args: ['--hz', '9'] })];
    const plan = await planWith();
    expect(embeddedObstacle(plan, plain, new Map()) ?? '').not.toContain(copy);
    expect(embeddedObstacle(plan, [workload(copy)], new Map())).toContain(copy);
    expect((await deploy(plain, { name: 'embedded' })).images).toEqual(['redis:7.0']);
  });

  test('an unknown exporter is left out with a note, and no other sidecar', async () => {
    const kept = ['oliver006/redis_exporter:v1', 'a.invalid/labeller:1'];
    const sidecars = ['a.invalid/redis-exporter:1', ...kept].map((image, at) => ({
      name: `c${at}`,
      image,
    }));
    const run = await deploy([workload('redis:7.0', 'kv', {}, {}, sidecars)], { name: 'embedded' });
    expect(run.images).toEqual(['redis:7.0', ...kept]);
    expect(run.gaps).toEqual([expect.stringMatching(/^exporter c0 .* left out/)]);
  });
});

const needsLogin = { imagePullSecrets: [{ name: 'login' }] };
const vendor = workload('a.invalid/vendor/redis:7', 'kv', {}, needsLogin);

test.each<[string, KubeObject[], string | null]>([
  ['a withdrawn tag', [workload(withdrawn)], 'takes the copy in bitnamilegacy'],
  ['Debian 10', [workload('bitnami/redis:6.0.9-debian-10-r0')], 'kept no copy'],
  ['a private image', [vendor], '--load-image'],
  ['a private image with its Secret', [vendor, pullSecret('a.invalid')], null],
  ['a mirror with a login', [workload(mirror('7'), 'kv', {}, needsLogin)], null],
  ['a public image', [workload('redis:7', 'kv', {}, needsLogin)], null],
])('what plan and init say of %s', async (_, objects, text) => {
  const expected = text === null ? [] : [expect.stringContaining(text)];
  expect(imageWarnings(await planWith(), objects)).toEqual(expected);
});

test("on the user's cluster, the warning's flag maps a withdrawn tag to its copy", async () => {
  const plan = await planWith();
  const onCluster = { ...plan, provider: { ...plan.provider, name: 'kubeconfig' as const } };
  const [warning = ''] = imageWarnings(onCluster, [workload(withdrawn)]);
  const [, from = '', to = ''] = /--image (\S+)=(\S+)/.exec(warning) ?? [];
  expect(mappedImage([{ from, to }], withdrawn)).toBe(legacy);
});
