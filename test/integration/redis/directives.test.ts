import { expect, test } from 'vitest';
import {
  knownNames,
  programAt,
  proposedNames,
  sentinelIgnoresUnknown,
} from '../../../scripts/directives.ts';
import { findOnPath } from '../../../src/platform/find-on-path.ts';
import { directiveTable, versionsByDirective } from '../../../src/redis/versions.ts';
import { redisProgram } from '../support/redis-process.ts';

/** Goal: the generated table says of this machine's server what that server says itself. */

test('the table has the directives that the real server and its Sentinel take', async (context) => {
  const program = programAt((await findOnPath('redis-server', process.env)) ?? redisProgram());
  const asked = directiveTable.versions[program.version];
  if (!asked) return context.skip(`the table lacks ${program.version}`);
  const proposed = new Set([...versionsByDirective.keys(), ...(await proposedNames(program))]);
  const known = knownNames(program, [...proposed]);
  const listed = [...versionsByDirective].flatMap(([name, versions]) =>
    versions.includes(program.version) ? name : [],
  );
  expect(known).toEqual(expect.arrayContaining(['rename-command', 'sentinel monitor']));
  // A later patch release may know more, and an earlier one less.
  const allowed = program.patch > asked.patch ? directiveTable.backported.split(',') : [];
  expect(known.filter((name) => !listed.includes(name) && !allowed.includes(name))).toEqual([]);
  if (program.patch >= asked.patch)
    expect(listed.filter((name) => !known.includes(name))).toEqual([]);
  expect(sentinelIgnoresUnknown(program)).toBe(asked.sentinelIgnoresUnknown);
}, 300_000);
