import { describe, expect, test } from 'vitest';
import { evaluate } from '../../../src/checker/evaluate.ts';
import { type FaultClass, faultClasses } from '../../../src/model/fault.ts';
import type { Plan } from '../../../src/model/plan.ts';
import type { Finding } from '../../../src/model/verdict/finding.ts';
import type { ServerView } from '../../../src/model/view.ts';
import { after, isSelf, judge, nodes } from './judging.ts';
import { ranges } from './script-plan.ts';
import { evidenceOf, storedRun } from './stored/stored-run.ts';

/** Goal: two masters of one thing, to the end, fail whatever a plan claims, also where it claims nothing. */
const claims: readonly { readonly claimed: readonly FaultClass[] }[] = [
  { claimed: [] },
  ...faultClasses.map((one) => ({ claimed: [one] })),
  { claimed: faultClasses },
];
const failuresOf = (findings: readonly Finding[]) =>
  findings.flatMap(({ id, verdict, expectedRed }) =>
    verdict === 'fail' && !expectedRed ? [id] : [],
  );

describe.each(claims)('with the claims $claimed', ({ claimed }) => {
  const plan = (given: Plan): Plan => ({ ...given, faults: { ...given.faults, claims: claimed } });

  test.each(['master-delete', 'all-delete'] as const)('in a cluster, after %s', (name) => {
    const second = (pod: string, ms: number, server: ServerView): ServerView =>
      pod === 'redis-1' && ms > after
        ? nodes(server, (node) => (isSelf(node) ? { ...node, slots: ranges.slice(0, 2) } : node))
        : server;
    const { verdict, findings } = judge({ name, plan, view: second });
    expect(verdict).toBe('fail');
    expect(failuresOf(findings)).toContain('slots-covered');
  });

  test('under Sentinels, after all were gone', () => {
    const run = storedRun('wiped-sentinel');
    const views = run.events.filter((event) => event.kind === 'view');
    const last = views.findLast(({ view }) => view.server?.replication.role === 'slave');
    const endUs = run.events.at(-1)?.atUs ?? 0;
    if (!last?.view.server) throw new Error('the fixture has no replica');
    // all was healthy for 10 s by then, and for as long as a master may be silent it does not heal
    const atUs = endUs - 7e6;
    const alone = { role: 'master', masterHost: null, masterPort: null, masterLink: null } as const;
    const replication = { ...last.view.server.replication, ...alone, connectedReplicas: [] };
    const server = { ...last.view.server, replication };
    run.events.push({ ...last, atUs, view: { ...last.view, server } });
    run.events.sort((a, b) => a.atUs - b.atUs);
    const evidence = evidenceOf(run);
    const { verdict, findings } = evaluate({ ...evidence, plan: plan(evidence.plan) });
    expect(verdict).toBe('fail');
    expect(failuresOf(findings)).toContain('single-master');
  });
});
