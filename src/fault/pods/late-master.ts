import type { Fault } from '../fault.ts';
import { everyServer } from '../targets.ts';
import { allDelete } from './all-delete.ts';
import { deletePods } from './delete-pods.ts';

/** Otherwise chance would decide whether the master takes a write after its replicas have stopped. */
const masterLagMs = 1000;

/** `all-delete` in which the pod with the newest data is the last to return, as on a slow node. */
export const lateMaster: Fault = {
  ...allDelete,
  name: 'late-master',
  summary:
    'Deletes every Redis pod, and lets the last master return only after its peers have given it up',
  isAlwaysHeld: true,
  returnsOlderFiles: true,
  unmetRequirement: ({ workloads }) =>
    workloads.every(({ kind }) => kind === 'StatefulSet')
      ? null
      : 'keeps pods down, which only a StatefulSet waits for',
  choose: (choice) => everyServer(choice, 'late-master'),
  inject: (injection) => deletePods({ ...injection, besideOthers: true }, masterLagMs),
  whileHeld: (run) => run.returnPeersFirst(),
};
