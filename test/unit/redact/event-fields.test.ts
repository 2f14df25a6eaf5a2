import { expect, test } from 'vitest';
import type { EventBody } from '../../../src/model/event.ts';
import { redactEvent, redactor } from '../../../src/redact/redact.ts';

const secret = 'BackOff';
const redact = redactor({ anywhere: [secret], asWords: [] });

/** Each has the text in its sentences, and the secret in what is judged. */
function eventsWith(text: string) {
  const containers = [{ reason: secret, lastExit: { reason: secret }, message: text }];
  const pod = { name: secret, labels: { message: secret }, reason: secret, containers };
  return [
    {
      kind: 'first-step',
      workloads: [{ pods: [pod] }],
      violations: [{ text }],
      silent: [secret],
      errors: [{ name: secret }],
      rejections: [{ pod: secret, answer: text }],
    },
    { kind: 'workload-rollout', pods: [pod] },
    { kind: 'client-pod', pod },
    { kind: 'connections-before', servers: [{ pod: secret, failure: text }] },
    { kind: 'workloads-watched', failure: text },
    { kind: 'pod-log', lines: [] },
  ] as unknown as EventBody[];
}

test('sentences are redacted at any depth, and nothing else is', () => {
  expect(eventsWith(secret).map((one) => redactEvent(one, redact))).toEqual(eventsWith('******'));
});

test('a monitored host, which a cause may quote, is redacted', () => {
  const places = (host) => ({ kind: 'places', servers: [{ script: { monitor: [null, host] } }] });
  expect(redactEvent(places(secret), redact)).toEqual(places('******'));
});
