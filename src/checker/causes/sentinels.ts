import { any, type Causes, ofKind } from './circumstances.ts';

export const sameId =
  'Several Sentinels have the same id (a sentinel myid that was copied with the rest of the configuration), so each takes the others for itself. None can get a majority, and no replica is ever promoted';

export const blockedSentinels =
  'The Sentinels stopped answering for seconds, again and again, while this machine kept running. Each time they enter TILT mode and start no failover for 30 s. The usual cause is a slow DNS lookup: with resolve-hostnames a Sentinel waits in its only thread for the name of a pod that is gone (check the search domains and upstream servers, or announce stable addresses). A tight CPU limit or a slow disk under sentinel.conf does the same';

/** Causes of trouble with masters, Sentinels and the way to the master. */
export const sentinelCauses: Causes = {
  'single-master': [
    any(
      ['wrote-to-old-master'],
      'Nothing stops a replaced master that does not know it yet, because min-replicas-to-write is not set. Clients that stay connected to it write data that will be thrown away',
    ),
    any(
      ['too-many-masters'],
      'Split brain: two servers take writes. What the one that the Sentinels do not name takes is lost when it becomes a replica',
    ),
    () =>
      'There is no master: no replica was promoted, and the old master did not come back as one',
  ],
  'sentinels-agree': [
    any(['same-sentinel-id'], sameId),
    any(
      ['named-astray'],
      'The Sentinels send clients to an address where none of these pods is any more: they know servers by address, and a pod that comes back has a new one',
    ),
    (symptoms, { promoted }) =>
      !promoted && ofKind(symptoms, 'master-flags').some(({ flags }) => flags.includes('s_down'))
        ? 'The Sentinels see that the master is down, and have not replaced it'
        : null,
    () => 'Which master a client finds depends on the Sentinel that it asks',
  ],
  'no-ghosts': [
    any(
      ['listed-twice'],
      "The Sentinels take one server for two, because they know it by its host name and by its address. When they promote it, they also make it a replica of itself, and then no server takes writes. Set replica-announce-ip to the pod's host name, so that it has only one name",
    ),
    any(
      ['replica-count'],
      'A Sentinel does not know every replica, and it never promotes one that it does not know',
    ),
    (symptoms) =>
      ofKind(symptoms, 'sentinel-count').some(
        ({ knows, there, astray = [] }) => knows < there && astray.length === 0,
      )
        ? 'A Sentinel does not know all the others, and an unknown one has no vote: it announces an address that nobody can reach, or watches another master'
        : null,
    () =>
      'The Sentinels still list a Sentinel that is gone. With random ids or with addresses, each restart leaves one behind, and all of them count towards the majority that the next election needs',
  ],
  'endpoint-follows-master': [
    any(
      ['wrote-to-old-master'],
      'Clients are led to the master by something that asks only the servers. A replaced master that does not know it yet still calls itself master; the Sentinels know better',
    ),
    any(
      ['routed-to-non-master'],
      'Clients are led to a server that is not the master, although all servers and Sentinels agree on the master',
    ),
    (symptoms) =>
      ofKind(symptoms, 'service-astray').some(({ addresses }) => addresses.length > 1)
        ? 'The Service selects more pods than the master, so some connections reach a replica, which takes no writes (READONLY)'
        : null,
    () =>
      'Clients of the Service still reach a server that is not the master: the role label on the pods did not follow the failover',
  ],
};
