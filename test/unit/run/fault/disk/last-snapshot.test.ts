import { expect, test } from 'vitest';
import { lossWindow } from '../../../../../src/checker/data/loss-window.ts';
import { builtFaults, findFault } from '../../../../../src/fault/catalogue.ts';
import { InfrastructureError } from '../../../../../src/model/errors.ts';
import { mayReturnToSnapshot } from '../../../../../src/model/fault-step.ts';
import { recordLastSnapshot } from '../../../../../src/run/fault/disk/durability.ts';
import { plan, victim } from '../../../checker/script-plan.ts';
import { indexedFault, runIndexOf } from '../../../checker/small-index.ts';
import { listOf } from '../../../topology/listed-faults.ts';

const lone = (args) => ({
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'redis' },
  spec: { template: { spec: { containers: [{ name: 'redis', image: 'redis:8', args }] } } },
});

/** The recorded times of a snapshot, 100 s into a run whose server started at 70 s. */
async function recorded({
  save = '300 100',
  aof = 0,
  loss = 'window',
  maySave = true,
  id = 'f2',
  args = [],
}) {
  const events = [];
  const nowUs = () => 100e6;
  const context = {
    plan: { assert: { loss } },
    setup: { objects: [lone(args)], selector: null },
    recorder: { events, nowUs, record: (event) => events.push(event) },
    clock: { nowUs, wallMs: () => 1_030_000, sleep: async () => {} },
    progress: { status: () => {} },
    signal: new AbortController().signal,
  };
  const ask = async (_, [command, , name]) => {
    if (command === 'CONFIG') return [name, name === 'save' ? save : 'no'];
    if (command === 'BGSAVE' && !maySave) throw new InfrastructureError('NOPERM');
    return `# Persistence\r\naof_enabled:${aof}\r\nrdb_last_save_time:1000\r\nrdb_last_bgsave_time_sec:-1\r\n`;
  };
  await recordLastSnapshot(context, { ask }, { id, targets: [victim] });
  return events.map(({ savedUs }) => savedUs);
}

test.each([
  [{}, [100e6]],
  [{ save: '' }, []],
  [{ save: null }, [100e6]],
  [{ save: null, args: ['--save', ''] }, []],
  [{ args: ['--save', ''] }, [100e6]],
  [{ maySave: false }, [70e6]],
  [{ aof: 1 }, []],
  [{ loss: 'strict' }, []],
])('a server with %j may lose the writes since %j µs', async (server, expected) => {
  expect(await recorded(server)).toEqual(expected);
});

test('a first fault is refused where no snapshot can precede it', async () => {
  await expect(recorded({ maySave: false, id: 'f1' })).rejects.toThrow('allow BGSAVE');
});

const suddenDeaths = [
  'process-kill',
  'container-restart',
  'node-stop',
  'zone-outage',
  'all-reboot',
];

test('the rule covers every named sudden death, and only with a written faults.crash', () => {
  const covered = (given) =>
    builtFaults.filter((name) => {
      const [step] = listOf({ ...plan, faults: { ...plan.faults, name, ...given } }).steps;
      return mayReturnToSnapshot(step, findFault(name));
    });
  expect([{ crash: true }, { defaultCrash: true }, {}].map(covered)).toEqual([
    suddenDeaths,
    [],
    [],
  ]);
});

test.each(suddenDeaths)('the loss window of %s begins at a recorded snapshot', (name) => {
  const fault = indexedFault({ name, injectedUs: 20e6 });
  const saved = {
    kind: 'durability',
    atUs: 19e6,
    faultId: fault.id,
    uid: victim.uid,
    savedUs: 14e6,
  };
  const fromUs = (events) =>
    lossWindow(runIndexOf(events), fault, { target: victim, moments: { stoppedUs: 20e6 } }).fromUs;
  expect([fromUs([saved]), fromUs([])]).toEqual([14e6, 19e6]);
});
