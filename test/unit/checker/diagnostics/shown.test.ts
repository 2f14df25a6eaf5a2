/** From a container's log to each output, with no cause to explain the failure. */

import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { replay } from '../../../../scripts/known-bad/recordings.ts';
import * as catalogue from '../../../../src/checker/causes/catalogue.ts';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { PodEvent } from '../../../../src/model/event/kube.ts';
import type { EventBody, RunEvent } from '../../../../src/model/event.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import type { ContainerState } from '../../../../src/model/kube/pod.ts';
import { systemClock } from '../../../../src/platform/clock.ts';
import { redactEvent, redactor } from '../../../../src/redact/redact.ts';
import { firstScreen } from '../../../../src/report/html/first-screen.ts';
import { resultText } from '../../../../src/report/result-text.ts';
import { summaryMarkdown } from '../../../../src/report/summary-markdown.ts';
import { summaryText } from '../../../../src/report/summary-text.ts';
import { collectLogs } from '../../../../src/run/evidence/collect-logs.ts';
import { advance, emptyWorld } from '../../../../src/topology/state.ts';
import { podState, viewEvent } from '../script-cluster.ts';
import { ipOf, plan } from '../script-plan.ts';
import { at } from '../small-index.ts';

const { recorded } = replay('unknown-directive');

beforeEach(() => {
  vi.spyOn(catalogue, 'withCause').mockImplementation((finding) => ({
    ...finding,
    why: catalogue.unknownCause,
  }));
});
afterEach(() => vi.restoreAllMocks());

function pod(index: number, part: PodEvent['part'], change?: Partial<ContainerState>): EventBody {
  const healthy = podState(index, ipOf(0));
  if (!change) return { kind: 'pod', part, pod: healthy };
  const containers = healthy.containers.map((one) => ({ ...one, ready: false, ...change }));
  return { kind: 'pod', part, pod: { ...healthy, ready: false, containers } };
}

const crashing: Partial<ContainerState> = {
  state: 'waiting',
  reason: 'CrashLoopBackOff',
  restarts: 2,
  lastExit: { reason: 'Error', exitCode: 3 },
};

/** The outputs of a run that saw this, and then gave up on the start. */
async function outputs(
  seen: readonly EventBody[],
  logs: Readonly<Record<string, string>>,
  kubeEvents: readonly object[] = [],
) {
  const events: RunEvent[] = seen.map((body) => at(1000, body));
  const redact = redactor({ anywhere: ['s3cr3t-value'], asWords: [] });
  await collectLogs({
    signal: new AbortController().signal,
    clock: systemClock,
    redact,
    setup: { objects: [], selector: null, redisPorts: new Map([['redis', 6379]]) },
    folder: { write() {} },
    provider: {
      logs: async (name) => logs[name] ?? '',
      list: async () => kubeEvents as KubeObject[],
    },
    recorder: {
      events,
      world: events.reduce(advance, emptyWorld),
      record: (body, atUs = 0) => events.push({ atUs, ...redactEvent(body, redact) }),
    },
  });
  events.push(at(2000, { kind: 'broken', message: 'gave up' }));
  const { findings, ...judged } = evaluate({ plan, topology: 'cluster', events, operations: [] });
  const report = { ...recorded, ...judged, checks: findings };
  expect(findings).toMatchObject([{ verdict: 'fail', why: catalogue.unknownCause }]);
  const page = firstScreen(report, null).markup;
  return {
    terminal: summaryText(report, 'report'),
    result: resultText(report, 'report'),
    summary: summaryMarkdown(report),
    // Without the text to paste, which repeats the terminal's.
    page: page.slice(0, page.indexOf('<pre class="whole">')),
  };
}

function expectEverywhere(shown: Readonly<Record<string, string>>, ...texts: string[]): void {
  for (const [where, output] of Object.entries(shown)) {
    for (const text of texts) expect(output, where).toContain(text);
  }
}

test('the headline names each container that crashes, and one of a kind', async () => {
  const sentinel = pod(2, 'sentinel', { ...crashing, name: 'sentinel' });
  const servers = [pod(0, 'redis', crashing), pod(1, 'redis', crashing)];
  const both = await outputs([...servers, sentinel], {});
  expect(both.terminal).toMatch(
    /^FAIL {2}Containers (?=.*redis of redis-0)(?=.*sentinel of redis-2)/m,
  );
  expect((await outputs(servers, {})).terminal).toMatch(/^FAIL {2}Container redis of redis-0 /m);
});

describe('with the catalogue of causes switched off, every output shows', () => {
  test('the exit code and the log line of a crashing server', async () => {
    const log = `${'starting\n'.repeat(50)}1:M 02 Jan 2026 03:04:05.678 # Bad file format reading the append only file\n`;
    const shown = await outputs([pod(0, 'redis', crashing)], { 'redis-0': log });
    expectEverywhere(shown, 'redis-0/redis crashed with exit code 3', 'Bad file format reading');
  });

  test.each(['sentinel', 'other'] as const)(
    'those of a crashing pod of the part %s, beside the server that waits for it',
    async (part) => {
      const shown = await outputs([pod(0, 'redis', {}), pod(1, part, crashing)], {
        'redis-0': 'no leader known yet\n',
        'redis-1': 'Failed to resolve hostname store-0.store\n',
      });
      expectEverywhere(
        shown,
        'redis-1/redis crashed with exit code 3',
        'Failed to resolve hostname store-0.store',
        'redis-0/redis runs but is not ready',
      );
    },
  );

  test('what both sides logged about a failing sync, and nothing of a replica in sync', async () => {
    const now = { promoted: false, back: false, victimIp: ipOf(0), flag: null };
    const seen = [0, 1, 2, 3, 4, 5].flatMap((index) => [
      pod(index, 'redis'),
      viewEvent(index, 1000, now, (_pod, _ms, server) =>
        index === 3
          ? { ...server, replication: { ...server.replication, masterLink: 'down' } }
          : server,
      ),
    ]);
    const shown = await outputs(seen, {
      'redis-0': 'Client id=9 scheduled to be closed ASAP for overcoming of output buffer limits.',
      'redis-3': 'I/O error trying to sync with MASTER: connection lost',
      'redis-4': 'Error condition on socket for SYNC: long ago',
    });
    expectEverywhere(shown, 'overcoming of output buffer limits', 'trying to sync with MASTER');
    expect(shown.terminal).not.toContain('long ago');
  });

  test('the Kubernetes Event that holds a pod up', async () => {
    const creating = pod(0, 'redis', { state: 'waiting', reason: 'ContainerCreating' }) as PodEvent;
    const event = (type: string, reason: string, message: string) => ({
      involvedObject: { kind: 'Pod', name: 'redis-0', uid: 'uid-0' },
      type,
      reason,
      message,
    });
    const shown = await outputs([{ ...creating, pod: { ...creating.pod, phase: 'Pending' } }], {}, [
      event('Normal', 'Scheduled', 'assigned to node-1'),
      event('Warning', 'FailedMount', 'configmap conf not found'),
    ]);
    expectEverywhere(shown, 'redis-0 does not start', 'FailedMount: configmap conf not found');
    expect(shown.terminal).not.toContain('assigned to');
  });
});

test('a log has no secrets in any output, and stays text', async () => {
  const log = [
    'login with s3cr3t\u001b[0m-value',
    ">>> 'requirepas TypoPw9'",
    '<script>alert(1)</script>',
    '```',
  ].join('\n');
  const shown = await outputs([pod(0, 'redis', crashing)], { 'redis-0': log });
  expectEverywhere(shown, 'login with ******', 'requirepas ******');
  expect(JSON.stringify(shown)).not.toMatch(/s3cr3t|TypoPw9/);
  expect(shown.page).toContain('&lt;script&gt;');
  expect(shown.summary).toContain('    | <script>alert(1)</script>\n    | ```\n    ```\n');
});

test('the report of an earlier release shows the last lines that it recorded', () => {
  expect(summaryText(replay('unknown-directive').judged, 'report')).toMatch(
    /seen: .* crashed with exit code 1.*\n(.*\n)+ +\| Bad directive/,
  );
});
