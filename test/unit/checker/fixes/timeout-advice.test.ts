import { describe, expect, it } from 'vitest';
import type { CauseContext } from '../../../../src/checker/causes/context.ts';
import { undecidedText } from '../../../../src/checker/causes/service/stand-still.ts';
import { forLibraryInUse, timeoutAdvice } from '../../../../src/checker/fixes/timeout-advice.ts';

const advice = timeoutAdvice('the client');
const chat = { workload: 'Deployment/chat', libraries: ['ioredis'] } as const;
const mail = { workload: 'Deployment/mail', libraries: ['redis-py'] } as const;

describe('advice on timeouts', () => {
  it('gives the tuned options of the library in use', () => {
    const { summary, snippet } = forLibraryInUse(advice, [chat], 'sentinel');
    expect(summary).toContain('--client ioredis:tuned');
    expect(snippet?.text).toContain('failoverDetector: true');
    expect(snippet?.text).not.toMatch(/\b(command|socket)Timeout/);
  });

  it('takes the library of the workload that the advice names', () => {
    const named = forLibraryInUse({ ...advice, workload: 'mail' }, [chat, mail], 'sentinel');
    expect(named.snippet?.language).toBe('python');
  });

  it('points to the manual unless one library is known to be meant', () => {
    for (const users of [[], [chat, mail], [chat, { workload: 'Deployment/web' }]]) {
      expect(forLibraryInUse(advice, users, 'sentinel').summary).toContain('docs/clients.md');
    }
  });
});

it('advises a probe only for a workload that has none', () => {
  const known = {
    stalledWorkload: { where: 'undecided' },
    findings: [],
    libraryUsers: [chat, mail],
  };
  const text = (...probedWorkloads: string[]) =>
    undecidedText({ ...known, probedWorkloads } as unknown as CauseContext);
  expect(text(chat.workload)).toContain('a --probe or event lines for Deployment/mail would');
  expect(text(chat.workload, mail.workload)).not.toContain('--probe');
});
