import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import {
  acceptedPasswords,
  deniedCommands,
  givesVote,
  isDeniedSettings,
  lackedCommands,
  promotionCommands,
} from '../../../src/live/acl.ts';
import {
  parseInfo,
  replicationInfo,
  replicationOffset,
  serverInfo,
} from '../../../src/redis/info.ts';
import { RedisProcess } from '../support/redis-process.ts';

/** Goal: what a later release adds to a real reply turns no yes into a no, and no failure into a pass. */
const word = fc.stringMatching(/^x[a-z-]{1,8}(=[a-z]{1,4})?$/);
const seeded = { seed: 157, numRuns: 100 };
const users = { all: ['+@all'], some: ['+@all', '-slaveof', '-config'], none: [] };
let server: RedisProcess;
let acl: string[];
let commands: unknown;

beforeAll(async () => {
  server = await RedisProcess.start();
  for (const [name, rules] of Object.entries(users))
    await server.call('ACL', 'SETUSER', name, 'on', '>made-up', '~*', '&*', ...rules);
  acl = await server.call('ACL', 'LIST');
  commands = await server.call('COMMAND', 'INFO', ...promotionCommands);
});
afterAll(() => server.dispose());

const answersFor = (lines, user) => ({
  lacked: lackedCommands(commands, lines, [user]),
  denied: deniedCommands(commands, lines, [user]),
  votes: givesVote(lines, [user]),
  withheld: isDeniedSettings(lines, user),
  accepts: acceptedPasswords(lines, undefined).get(user),
});

test('a real ACL decides each answer', () => {
  expect(answersFor(acl, 'all')).toMatchObject({
    lacked: [],
    denied: [],
    votes: true,
    withheld: false,
  });
  expect(answersFor(acl, 'some')).toMatchObject({ denied: ['slaveof', 'config'], withheld: true });
  expect(answersFor(acl, 'none').votes).toBe(false);
});

test("an unknown word makes that user's rights a doubt, and changes nothing else", async () => {
  const names = fc.constantFrom(...Object.keys(users));
  const property = fc.property(names, names, word, fc.nat(), (edited, asked, added, at) => {
    const lines = acl.map((line) => {
      const words = line.split(' ');
      return words[1] === edited
        ? words.toSpliced(2 + (at % (words.length - 1)), 0, added).join(' ')
        : line;
    });
    const before = answersFor(acl, asked);
    const doubt = { ...before, lacked: null, denied: [], votes: null, withheld: false };
    expect(answersFor([`${added} ${asked} -@all`, ...lines], asked)).toEqual(
      edited === asked ? doubt : before,
    );
  });
  await fc.assert(property, seeded);
});

test('an unknown field or section of INFO is ignored', async () => {
  const text = await server.call('INFO');
  const read = (reply) =>
    [serverInfo, replicationInfo, replicationOffset].map((one) => one(parseInfo(reply)));
  const lines = text.split('\r\n');
  const property = fc.property(word, word, fc.nat(), (name, value, at) => {
    const edited = lines.toSpliced(1 + (at % lines.length), 0, `${name}:${value},a=b:c`);
    expect(read([...edited, `# ${name}`, 'role:other'].join('\r\n'))).toEqual(read(text));
  });
  await fc.assert(property, seeded);
});
