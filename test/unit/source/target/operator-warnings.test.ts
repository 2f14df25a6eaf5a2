import { expect, onTestFinished, test, vi } from 'vitest';
import { parseManifests } from '../../../../src/kube/manifest-text.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import * as embedded from '../../../../src/provider/embedded/probe.ts';
import * as runtime from '../../../../src/provider/kind/container-runtime.ts';
import { chooseProvider } from '../../../../src/source/target/choose-provider.ts';
import {
  operatorImageWarnings,
  undefinedKindWarnings,
} from '../../../../src/source/target/warnings.ts';
import { plan } from '../../checker/script-plan.ts';
import { object } from '../../cli/searched-repository.ts';
import { definition, operator, resource } from './operator-objects.ts';

function planOn(name: Plan['provider']['name']): Plan {
  return { ...plan, provider: { ...plan.provider, name }, setup: { ...plan.setup, steps: [] } };
}

test.each([
  ['a resource alone', 'kind', 1, resource],
  ['the definition of another version', 'kind', 1, definition('v2') + resource],
  ['a defined resource', 'kind', 0, definition() + resource],
  ['a resource alone', 'kubeconfig', 0, resource],
  ['a PodMonitor', 'kind', 0, object('PodMonitor', 'redis', '', 'monitoring.coreos.com/v1')],
] as const)('%s on %s gives %i warnings of an undefined kind', (_, name, count, text) => {
  expect(undefinedKindWarnings(planOn(name), parseManifests(text, 'all.yaml'))).toEqual(
    Array(count).fill(expect.stringContaining('RedisFailover (example.org/v1)')),
  );
});

test.each([
  ['example/operator:1', 'auto', 'kind', 0],
  ['example/operator:1', 'kind', 'kind', 0],
  ['example/operator:1', 'embedded', 'embedded', 1],
  ['node:26', 'auto', 'embedded', 0],
] as const)(
  'the operator %s with %s runs on %s, with %i warnings',
  async (image, name, chosen, count) => {
    vi.spyOn(embedded, 'probeEmbedded').mockResolvedValue({ ok: true } as never);
    vi.spyOn(runtime, 'findContainerRuntime').mockResolvedValue({} as never);
    onTestFinished(() => void vi.restoreAllMocks());
    const { signal } = new AbortController();
    const needs = { objects: parseManifests(operator(image), 'all.yaml') };
    expect(await chooseProvider(planOn(name), signal, needs)).toBe(chosen);
    expect(await operatorImageWarnings(planOn(name), needs, signal)).toEqual(
      Array(count).fill(expect.stringContaining(image)),
    );
  },
);
