import { expect, onTestFinished, test } from 'vitest';
import type { KubeObject } from '../../src/model/kube/kube-object.ts';
import type { Disturbance, Disturbed } from '../../src/provider/disturbance.ts';
import { barePod, containerOf, statusOf, type Workbench } from './workbench.ts';

/** What is done to a running pod from its node: it shows, it hits nobody else, and it is always healed. */
export function disturbanceContract(bench: Workbench): void {
  const redis = { name: 'main', image: 'redis:8.0', args: ['--save', ''] };
  const port = 6379;
  const readinessProbe = { tcpSocket: { port }, periodSeconds: 1 };
  /** Redis in a pod of each name. */
  const servers = async (test: string, names: readonly string[]) => {
    const labels = bench.owns(test);
    const spec = { containers: [{ ...redis, readinessProbe }] };
    await bench.apply(...names.map((name) => barePod(name, labels, spec)));
    return Promise.all(names.map((name) => bench.ready(name)));
  };
  const refOf = ({ metadata: { name, uid = '' } }: KubeObject) => ({ name, uid });
  const ipOf = (pod: KubeObject) => statusOf(pod).podIP ?? '';
  /** Silence is told after 2 s; an answer may take longer on a busy machine. */
  const pings = async (from: KubeObject, to: KubeObject, seconds = 2) => {
    const script = `timeout ${seconds} redis-cli -h ${ipOf(to)} ping || true`;
    return (await bench.sh(from.metadata.name, script)) === 'PONG';
  };
  const disturb = async (
    pod: KubeObject,
    disturbance: Disturbance,
    healAfterMs = 60_000,
  ): Promise<Disturbed> => {
    const options = { faultId: 'f1', healAfterMs };
    const done = await bench.provider.disturb?.(refOf(pod), disturbance, options, bench.signal);
    if (!done) throw new Error(`${bench.provider.name} says that it has access to nodes`);
    return done;
  };
  const cutFrom = (victim: KubeObject, peer: KubeObject): Disturbance => ({
    how: 'cut',
    from: [ipOf(peer)],
    ports: null,
    witness: { pod: refOf(peer), ip: ipOf(victim), port },
  });
  const startedAgain = (pod: string) =>
    bench.pod(pod, 'started again', (_, status) => {
      const main = containerOf(status);
      return main?.restartCount === 1 && main.state.running !== undefined;
    });
  const proven = (disturbed: Disturbed) =>
    bench.until('the proof', async () => {
      const { hit, detail } = await disturbed.proof(bench.signal);
      return hit || detail;
    });

  // Every new pod loses its DNS meanwhile.
  test('refused DNS fails the lookups of a new pod at once, and of no old one', {
    concurrent: false,
  }, async (context) => {
    const { provider, signal } = bench;
    if (!provider.refuseDns) context.skip();
    const resolves = async (pod: string) =>
      await bench.sh(pod, 'timeout 3 getent hosts kubernetes.default.svc >/dev/null; echo $?');
    const [old] = await servers('had-dns', ['had-dns']);
    const dns = await provider.refuseDns({ name: 'rkc-f1-dns', healAfterMs: 120_000 }, signal);
    onTestFinished(() => dns.heal(AbortSignal.timeout(20_000)));
    const [added] = await servers('no-dns', ['no-dns']);
    expect([await resolves('had-dns'), await resolves('no-dns')]).toEqual(['0', '2']);
    expect(await dns.proof(refOf(added), signal)).toMatchObject({ hit: true });
    expect(await dns.proof(refOf(old), signal)).toMatchObject({ hit: false });
    await dns.heal(signal);
    expect(await resolves('no-dns')).toBe('0');
    expect(await dns.proof(refOf(added), signal)).toMatchObject({ hit: false });
  });

  test('a cut: one peer gets no answer and others do; not twice; its node heals it by itself', async (context) => {
    if (!bench.provider.capabilities.has('node-access')) context.skip();
    const names = ['cut-victim', 'cut-peer', 'cut-client'];
    const [victim, peer, client] = (await servers('cut', names)) as [
      KubeObject,
      KubeObject,
      KubeObject,
    ];
    const cut = await disturb(victim, cutFrom(victim, peer), 25_000);
    await proven(cut);
    expect(await pings(peer, victim)).toBe(false);
    expect(await pings(client, victim, 15)).toBe(true);
    await expect(disturb(victim, cutFrom(victim, peer))).rejects.toThrow(
      /cannot tell a cut|already/,
    );
    expect((await cut.proof(bench.signal)).hit).toBe(true);
    await bench.until('its own timer to heal it', async () => (await pings(peer, victim)) || 'cut');
    expect(await cut.proof(bench.signal)).toMatchObject({ hit: false });
    expect(await cut.heal(bench.signal)).toBe(false);
    // nothing is left that the same again would stumble over
    const again = await disturb(victim, cutFrom(victim, peer));
    await proven(again);
    expect(await again.heal(bench.signal)).toBe(true);
    expect(await pings(peer, victim, 15)).toBe(true);
  });

  test('a cut whose victim is gone is healed', async (context) => {
    if (!bench.provider.capabilities.has('node-access')) context.skip();
    const [victim, peer] = (await servers('lost', ['lost-victim', 'lost-peer'])) as [
      KubeObject,
      KubeObject,
    ];
    const cut = await disturb(victim, cutFrom(victim, peer));
    await bench.deletePod(victim, 0);
    await bench.until('it to be gone', async () => {
      return (await bench.find('lost-victim')) === undefined || 'still there';
    });
    await cut.heal(bench.signal);
    expect(await cut.proof(bench.signal)).toMatchObject({ hit: false });
  });

  test('a cut goes on when the container starts again: it belongs to the pod', async (context) => {
    if (!bench.provider.capabilities.has('node-access')) context.skip();
    const [victim, peer] = (await servers('stay', ['stay-victim', 'stay-peer'])) as [
      KubeObject,
      KubeObject,
    ];
    const cut = await disturb(victim, cutFrom(victim, peer));
    await proven(cut);
    await bench.provider.signalProcess?.(refOf(victim), 'main', 'SIGKILL', bench.signal);
    await startedAgain('stay-victim');
    await bench.ready('stay-victim');
    expect(await pings(peer, victim)).toBe(false);
    expect(await cut.proof(bench.signal)).toMatchObject({ hit: true });
    expect(await cut.heal(bench.signal)).toBe(true);
    expect(await pings(peer, victim, 15)).toBe(true);
  });

  test('a pause: the process stands in state T and answers nobody until it is healed, once', async (context) => {
    if (!bench.provider.capabilities.has('node-access')) context.skip();
    const [victim, peer] = (await servers('still', ['still-victim', 'still-peer'])) as [
      KubeObject,
      KubeObject,
    ];
    const paused = await disturb(victim, { how: 'pause', container: 'main' });
    await proven(paused);
    expect(await pings(peer, victim)).toBe(false);
    expect(await paused.heal(bench.signal)).toBe(true);
    expect(await pings(peer, victim, 15)).toBe(true);
    expect(await paused.heal(bench.signal)).toBe(false);
    expect(await paused.proof(bench.signal)).toMatchObject({ hit: false });
  });

  test('a pause of a container that started again meanwhile shows no more', async (context) => {
    if (!bench.provider.capabilities.has('node-access')) context.skip();
    const [victim] = (await servers('again', ['again-victim'])) as [KubeObject];
    const paused = await disturb(victim, { how: 'pause', container: 'main' });
    await bench.provider.signalProcess?.(refOf(victim), 'main', 'SIGKILL', bench.signal);
    await startedAgain('again-victim');
    expect((await paused.proof(bench.signal)).detail).toMatch(/is gone$/);
    await paused.heal(bench.signal);
    await bench.ready('again-victim');
  });
}
