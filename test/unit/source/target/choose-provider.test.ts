import { expect, onTestFinished, test, vi } from 'vitest';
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
