import { expect, test, vi } from 'vitest';
import { recordedEvidence, replay } from '../../../../scripts/known-bad/recordings.ts';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import { systemClock } from '../../../../src/platform/clock.ts';
import { redactor } from '../../../../src/redact/redact.ts';
import { briefMarkdown } from '../../../../src/report/brief.ts';
import { causes } from '../../../../src/report/html/first-screen.ts';
import { resultText } from '../../../../src/report/result-text.ts';
import { summaryMarkdown } from '../../../../src/report/summary-markdown.ts';
import { watchExitLogs } from '../../../../src/run/watch/exit-logs.ts';
import { openRecorder } from '../../../../src/run/watch/recorder.ts';

const oneLine = (text) => text.replaceAll(/\s+/g, ' ');
const firstFailure = (checks) => checks.find(({ verdict }) => verdict === 'fail');

function outputsOf(report) {
  const brief = briefMarkdown(report, { places: [], lint: [], keep: [], command: '' });
  return [resultText(report, 'report'), summaryMarkdown(report), causes(report).markup, brief].map(
    oneLine,
  );
}

test.each([
  [
    'sentinel-plain-start',
    /acknowledged \d+ lost writes.*redis-0 stopped.*started as a master.*redis-1, redis-2 copied/,
  ],
  ['sentinel-quorum-of-all', /as down, without a quorum.*awaited until now: the promotion/],
  ['sentinel-waits-too-long', /\+3[01]\.\ds .*began a failover.*awaited for 3\d\.\ds/],
  ['no-rewrite', /in sync with redis-cluster-4.*still awaited: the recovery/],
  ['unknown-directive', /exited with code 1.*still awaited/],
])('every output of %s has the same events', (name, events) => {
  const { judged } = replay(name);
  const { seen } = firstFailure(judged.checks);
  expect(seen.join(' ')).toMatch(events);
  for (const output of outputsOf(judged))
    for (const line of seen) expect(output).toContain(oneLine(line));
  expect(judged.checks.filter((one) => (one.verdict === 'fail') !== 'seen' in one)).toEqual([]);
});

test.each([
  ['hit-counter-caches', 'guess'],
  ['no-rewrite', 'shown'],
])('every output of %s tells that its cause is %s', (name, confidence) => {
  const { judged } = replay(name);
  expect(firstFailure(judged.checks).cause.confidence).toBe(confidence);
  for (const output of outputsOf(judged))
    expect(/A guess: .*To decide, /.test(output)).toBe(confidence === 'guess');
});

test('the terminal and the summary say once how to accept a loss, and the cause does not', () => {
  const outputs = outputsOf(replay('sentinel-plain-start').judged);
  expect(outputs.map((text) => text.split('--loss any').length - 1)).toEqual([1, 1, 0, 0]);
});

test("an exit without a reason comes with the other containers' last lines, without secrets", async () => {
  const recorded = recordedEvidence('sentinel-appends-config');
  // The recorded fault killed the exporter too, so it is made to run throughout.
  const running = { state: 'running', restarts: 0, lastExit: null };
  const events = recorded.events
    .filter(({ about }) => !['own-exit', 'other-exit'].includes(about))
    .map((event) => {
      if (event.kind !== 'pod') return event;
      const containers = event.pod.containers.map((one) =>
        one.name === 'exporter' ? { ...one, ...running } : one,
      );
      return { ...event, pod: { ...event.pod, containers } };
    });
  const evidence = { ...recorded, events };
  const recorder = openRecorder(systemClock, 0, { write() {} });
  using _watch = watchExitLogs({
    recorder,
    signal: new AbortController().signal,
    redact: redactor({ anywhere: ['s3cr3t-value'], asWords: [] }),
    provider: {
      logs: async (_, container) =>
        container === 'exporter' ? 'shutdown with s3cr3t-value\n' : '',
    },
  });
  for (const event of evidence.events) recorder.record(event, event.atUs);
  await vi.waitUntil(() => recorder.events.length > evidence.events.length);
  const { seen } = firstFailure(evaluate({ ...evidence, events: recorder.events }).findings);
  expect(seen.join('\n')).toMatch(/exited with code 137\n +\| exporter: shutdown with /);
  // The Sentinel's own log has its reason.
  expect(seen.join('\n')).toMatch(/sentinel: exited with code 1\n\+/);
  expect(JSON.stringify(recorder.events)).not.toContain('s3cr3t');
});
