import type { TextEdit } from './text-edits.ts';

/** For manifests/standalone.yaml. The short times keep the run short. */
export const livenessNeedsDns = (): readonly TextEdit[] => [
  {
    from: '[redis-cli, ping]\n            periodSeconds: 10\n            timeoutSeconds: 5\n            failureThreshold: 6',
    to: '[redis-cli, -h, redis, ping]\n            periodSeconds: 2\n            timeoutSeconds: 2\n            failureThreshold: 3\n            initialDelaySeconds: 5',
  },
];

/** For scripts/known-bad/hit-counter.yaml. */
export const manyRoundTrips: readonly TextEdit[] = [
  {
    from: "      const reply = await send('INCR hits');\n",
    to: `      // The page reads its items one by one, and gives up after 800 ms.
      const deadline = Date.now() + 800;
      for (let item = 0; item < 25; item++) {
        await send('GET {hits}:item:' + item);
        if (Date.now() > deadline) throw new Error('deadline exceeded');
      }
      const reply = await send('INCR hits');
`,
  },
];
