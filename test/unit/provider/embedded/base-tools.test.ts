import { realpathSync } from 'node:fs';
import { expect, test } from 'vitest';
import { baseMounts } from '../../../../src/provider/embedded/agent/image/base-tools.ts';

/** Goal: a script finds the shell and the programs of its image, not those of this machine. Method: the mounts alone. */
const over = (base: 'busybox' | 'debian', shell: string | null = null) =>
  new Map(
    baseMounts(base, shell, '/root', '/nothing').map((line) => {
      const [source = '', target = ''] = line.split(' ');
      return [target, source] as const;
    }),
  );
const [sh, bash] = ['sh', 'bash'].map((name) => realpathSync(`/usr/bin/${name}`));

test.skipIf(sh === bash)(
  "an image of Alpine has no bash, and BusyBox's shell or else the closest",
  () => {
    expect(over('busybox', '/ash').get(`/root${sh}`)).toBe('/ash');
    const mounts = over('busybox');
    expect(mounts.get(`/root${sh}`)).toBe(bash);
    expect(mounts.get(`/root${bash}`)).toBe('/nothing');
  },
);

test('one of Debian has bash and its own shell', () => {
  const mounts = over('debian');
  expect(mounts.has(`/root${sh}`)).toBe(false);
  expect(mounts.has(`/root${bash}`)).toBe(false);
  expect([...mounts.values()].every((source) => source === '/nothing')).toBe(true);
});
