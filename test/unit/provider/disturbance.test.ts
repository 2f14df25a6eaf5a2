import { describe, expect, test } from 'vitest';
import { delayProof } from '../../../src/provider/delay.ts';
import {
  cutProof,
  cutTable,
  disturbanceName,
  droppedPackets,
  lossProof,
} from '../../../src/provider/disturbance.ts';

const name = disturbanceName('f1', { name: 'redis-0', uid: '0a1b2c3d-4e5f-6789' });
const dropsOf = (rules: string) =>
  rules.split('\n').flatMap((line) => (line.endsWith('drop') ? [line.trim()] : []));

describe('the rules of a cut', () => {
  test('a table of our own, created so that a second one is refused instead of doubling its rules', () => {
    expect(name).toBe('rkc-f1-0a1b2c3d');
    const rules = cutTable(name, { from: ['10.0.0.2'], ports: null });
    expect(rules.split('\n').slice(0, 2)).toEqual([
      'create table inet rkc_f1_0a1b2c3d',
      'table inet rkc_f1_0a1b2c3d {',
    ]);
  });
  test('drop only the named peers, in both directions and each address family', () => {
    const rules = cutTable(name, { from: ['10.0.0.2', 'fd00::3', '10.0.0.4'], ports: null });
    expect(dropsOf(rules)).toEqual([
      'ip saddr { 10.0.0.2, 10.0.0.4 } counter name hit drop',
      'ip6 saddr { fd00::3 } counter name hit drop',
      'ip daddr { 10.0.0.2, 10.0.0.4 } counter name hit drop',
      'ip6 daddr { fd00::3 } counter name hit drop',
    ]);
  });
  test('answer with a reset, except to our own resets', () => {
    const rules = cutTable(name, { from: ['10.0.0.2'], ports: null, answer: 'reset' });
    const deed = 'tcp flags & rst != rst counter name hit reject with tcp reset';
    const lines = rules.split('\n').map((line) => line.trim());
    expect(lines.filter((line) => line.includes(' hit '))).toEqual([
      'counter hit { }',
      `ip saddr { 10.0.0.2 } ${deed}`,
      `ip daddr { 10.0.0.2 } ${deed}`,
    ]);
    expect(dropsOf(rules)).toEqual([]);
  });
  test('drop a port for any peer, as source or destination', () => {
    const drops = [
      'meta l4proto { tcp, udp } th sport { 16379 } counter name hit drop',
      'meta l4proto { tcp, udp } th dport { 16379 } counter name hit drop',
    ];
    expect(dropsOf(cutTable(name, { from: null, ports: [16379] }))).toEqual([...drops, ...drops]);
  });
});

const counters = (hit: number, seen = 0) =>
  `table inet x {\n\tcounter hit {\n\t\tpackets ${hit} bytes 240\n\t}\n\tcounter seen {\n\t\tpackets ${seen} bytes 9\n\t}\n}\n`;

test('an inbound cut lets the queries out, so that their sender waits', () => {
  const rules = cutTable(name, { from: null, ports: [53], inboundOnly: true });
  const [input, output] = rules.split('chain out');
  expect(input).toContain('sport { 53 } counter name hit drop');
  expect(output).not.toContain('drop');
});

test.each([
  ['100 100 5500', true],
  ['', false],
  ['0 0 0', false],
  ['100 0 5500', false],
  ['100 100 1000', false],
  ['100 100 50000', false],
])('the relay’s counts "%s" prove a delay of 50 ms: %s', (counts, hit) => {
  const delay = { how: 'slow', ip: '10.0.0.1', delayMs: 50, jitterMs: 12 } as const;
  expect(delayProof(counts, delay).hit).toBe(hit);
});

describe('a bad line', () => {
  test('drops a share of what comes by, and nothing of what a pod says to itself', () => {
    const rules = cutTable(name, { from: null, ports: null, percent: 10 });
    expect(dropsOf(rules)).toEqual([
      'iifname != "lo" numgen random mod 100 < 10 counter name hit drop',
      'oifname != "lo" numgen random mod 100 < 10 counter name hit drop',
    ]);
    expect(rules.split('counter name seen')).toHaveLength(3);
  });
  test('is proven by packets that it dropped', () => {
    expect(lossProof(counters(3, 40), 10)).toEqual({
      hit: true,
      detail: '3 of 40 packets dropped',
    });
    expect(lossProof(counters(0, 4), 10)).toEqual({ hit: false, detail: '0 of 4 packets dropped' });
    expect(lossProof(counters(100, 1000), 30).hit).toBe(false);
    expect(lossProof('', 10)).toEqual({ hit: false, detail: 'its rules are not there' });
  });
});

describe('a cut is proven', () => {
  const listing = (packets: number) => counters(packets);
  test('by packets that were dropped and a peer that gets no answer', () => {
    expect(cutProof(droppedPackets(listing(4)), 'silent')).toEqual({
      hit: true,
      detail: '4 packets dropped, a peer gets no answer',
    });
  });
  test('by packets that were reset and a peer that is refused, where it answers so', () => {
    expect(cutProof(4, 'refused', 'reset')).toEqual({
      hit: true,
      detail: '4 packets reset, a peer gets no other answer',
    });
    for (const dialled of ['silent', 'connected'] as const) {
      expect(cutProof(4, dialled, 'reset').hit).toBe(false);
    }
    expect(cutProof(0, 'refused', 'reset').hit).toBe(false);
  });
  test.each([
    ['a counter at 0', listing(0), 'silent', '0 packets dropped, a peer gets no answer'],
    [
      'a peer that still connects',
      listing(4),
      'connected',
      '4 packets dropped, a peer is connected',
    ],
    ['a port that is closed', listing(4), 'refused', '4 packets dropped, a peer is refused'],
    ['rules that are gone', '', 'silent', 'its rules are not there'],
  ] as const)('not by %s', (_, text, dialled, detail) => {
    expect(cutProof(droppedPackets(text), dialled)).toEqual({ hit: false, detail });
  });
});
