import { expect, test } from 'vitest';
import { parseProbeCounts } from '../../../src/kube/client/probe-counts.ts';

const line = (container, type, result, count, namespace = 'ours') =>
  `prober_probe_total{container="${container}",namespace="${namespace}",pod="redis-0",pod_uid="a",probe_type="${type}",result="${result}"} ${count}`;

test('counts the attempts of each probe in the namespace', () => {
  const text = [
    '# TYPE prober_probe_total counter',
    'prober_probe_duration_seconds_count{container="redis",namespace="ours",pod="redis-0",probe_type="Liveness"} 9',
    line('redis', 'Liveness', 'failed', 2),
    line('redis', 'Liveness', 'successful', '1.2e+06'),
    line('redis', 'Liveness', 'unknown', 1),
    line('redis', 'Readiness', 'failed', 40),
    line('sentinel', 'Liveness', 'successful', 5),
    line('redis', 'Liveness', 'failed', 8, 'theirs'),
  ].join('\n');
  expect(parseProbeCounts(text, 'ours')).toEqual([
    { uid: 'a', container: 'redis', probe: 'Liveness', passed: 1_200_000, other: 3 },
    { uid: 'a', container: 'redis', probe: 'Readiness', passed: 0, other: 40 },
    { uid: 'a', container: 'sentinel', probe: 'Liveness', passed: 5, other: 0 },
  ]);
});
