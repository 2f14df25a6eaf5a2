import { expect, onTestFinished, test, vi } from 'vitest';
import { parseManifests } from '../../../../src/kube/manifest-text.ts';
import * as programs from '../../../../src/provider/embedded/agent/image/programs.ts';
import * as embedded from '../../../../src/provider/embedded/probe.ts';
import * as runtime from '../../../../src/provider/kind/container-runtime.ts';
import { chooseProvider } from '../../../../src/source/target/choose-provider.ts';
import { plan } from '../../checker/script-plan.ts';

test('on macOS, auto takes kind for a mapped image, but not for a local program', async () => {
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin');
  onTestFinished(() => platform.mockRestore());
  const mappedTo = (to: string) => {
    const setup = { ...plan.setup, images: [{ from: 'redis:8.0', to }] };
    const provider = { ...plan.provider, name: 'auto' } as const;
    return chooseProvider({ ...plan, setup, provider }, new AbortController().signal);
  };
  expect(await mappedTo('valkey/valkey:8.1')).toBe('kind');
  await expect(mappedTo('/opt/redis-server')).rejects.toThrow('this is macOS');
});

const own = { name: 'auto', manifests: 'redis.yaml', hasDocker: true } as const;

test.each([
  ['redis:8.0', own, 'kind'],
  ['redis:6.2', own, 'kind'],
  ['redis:latest', own, 'kind'],
  ['valkey/valkey:7.2', own, 'kind'],
  ['redis:7.4', own, 'embedded'],
  ['redis:8.0', { ...own, hasDocker: false }, 'embedded'],
  ['redis:8.0', { ...own, name: 'embedded' }, 'embedded'],
  ['redis:8.0', { ...own, manifests: null }, 'embedded'],
] as const)(
  'beside a local Redis 7.0, %s with %j runs on %s',
  async (image, { name, manifests, hasDocker }, chosen) => {
    vi.spyOn(embedded, 'probeEmbedded').mockResolvedValue({ ok: true } as never);
    const docker = vi.spyOn(runtime, 'findContainerRuntime').mockResolvedValue({} as never);
    if (!hasDocker) docker.mockRejectedValue(new runtime.NoContainerRuntimeError('no Docker'));
    vi.spyOn(programs, 'serverFile').mockReturnValue('redis-server');
    vi.spyOn(programs, 'askVersion').mockImplementation(async ({ family, version }) => ({
      version: 'Redis 7.0.15',
      standIn: {
        named: { family: family === 'valkey' ? family : 'redis', version },
        local: { family: 'redis', version: '7.0.15' },
        chosen: false,
      },
    }));
    const pod = `{apiVersion: v1, kind: Pod, metadata: {name: kv}, spec: {containers: [{name: redis, image: "${image}"}]}}`;
    const said: string[] = [];
    expect(
      await chooseProvider(
        { ...plan, setup: { ...plan.setup, manifests }, provider: { ...plan.provider, name } },
        new AbortController().signal,
        { objects: parseManifests(pod, 'redis.yaml') },
        (line) => said.push(line),
      ),
    ).toBe(chosen);
    const why = expect.stringContaining(`${image} is the local Redis 7.0.15`);
    expect(said).toEqual(chosen === 'kind' ? [why] : []);
  },
);
