import * as snippets from '../../checker/fixes/snippets.ts';
import { configFileFirst } from '../../checker/fixes/snippets.ts';
import { isAbsent } from '../../kube/file-tests.ts';
import { keepsRunning } from '../../kube/resolved/containers.ts';
import type { MountedFile } from '../../kube/resolved/files.ts';
import { mountAt } from '../../kube/resolved/mounts.ts';
import { below } from '../../kube/resolved/origin.ts';
import { fieldAt } from '../../model/json-value.ts';
import type { ServerFacts } from '../../model/server-facts.ts';
import { plainWord } from '../../model/text/shell-word.ts';
import { shell } from '../../model/verdict/fix.ts';
import { busOffset } from '../../redis/address.ts';
import { settingGoal } from '../../remedy/directives.ts';
import { variableMark } from '../../remedy/goal.ts';
import * as remedies from '../../remedy/remedies.ts';
import type { Correction } from '../../remedy/remedy.ts';
import {
  crlfFiles,
  misspeltDirectives,
  unexecutableScripts,
  unexpandedDirectives,
  withExecuteBits,
} from '../../source/server/mistakes.ts';
import { portsOfProbe, probeFields } from '../../source/server/probe-facts.ts';
import { type Server, settingValue } from '../../source/server/server.ts';
import { declaredPorts } from '../../source/server/signs.ts';
import { replacementGoals, valueGoal } from '../exact-goals.ts';
import { type LintRule, originOf } from '../rule.ts';
import { whenScriptStartsContainer, whenValueIsUnusable } from '../severity.ts';

/** Adds the execute bit wherever the read bit is. */
function executableMode({ mode, modeOrigin: { object, path } }: MountedFile): Correction {
  // The file has a mode of its own if the volume's differs.
  if ((fieldAt(object, path) ?? 0o644) !== mode) return {};
  return { goals: [valueGoal({ object, path }, withExecuteBits(mode))] };
}

const namesDataFile = /^(dbfilename|append(file|dir)name|cluster-config-file)$/;

/** Null unless each such directive has one variable, which the container defines. */
function passedAsFlags(server: Server, facts: ServerFacts): Correction | null {
  const unexpanded = unexpandedDirectives(server);
  const goals = unexpanded.flatMap(({ name: directive, words: [first, ...rest] }) => {
    const [, name = '', suffix] = /^\$[({]?(\w+)[)}]?(\.[\w.-]+)?$/.exec(first ?? '') ?? [];
    const line = [directive, `${variableMark}${suffix ?? ''}`, ...rest].join(' ');
    return server.container.variables.has(name) && rest.every((word) => Number(word) > 0)
      ? settingGoal(facts, line, { name, fieldPath: null })
      : [];
  });
  const [first] = goals;
  if (server.kind !== 'data' || !first || goals.length < unexpanded.length) return null;
  const migration = {
    reason: "the password changes from the variable's name to its value",
    kind: 'new-password',
    trap: 'Clients and replicas that still have the old password cannot log in',
  } as const;
  return {
    title: `Pass ${goals.map(({ name }) => name).join(' and ')} in the arguments, where variables are expanded`,
    goals,
    ...(goals.some(({ name }) => name === 'requirepass') && { migration }),
    ...(goals.some(({ name }) => namesDataFile.test(name)) && {
      question:
        "Have running servers saved files under the variable's name? They would no longer load them",
    }),
  };
}

export const startRules: readonly LintRule[] = [
  {
    id: 'misspelt-directive',
    severity: 'error',
    description: 'a directive is one letter away from a common one',
    fix: {
      summary: 'Correct the name of the directive',
    },
    confirm: '--fault noop',
    of: 'both',
    check(server, previous) {
      const [found] = misspeltDirectives(server);
      if (!found) return null;
      const old = previous ? misspeltDirectives(previous).map(({ name }) => name) : [];
      return {
        origin: found.origin,
        isOld: misspeltDirectives(server).every(({ name }) => old.includes(name)),
        // Nothing shows whether the value of an unknown directive is a secret.
        snippet: null,
        correction: {
          goals: misspeltDirectives(server).flatMap(({ origin, name, meant }) =>
            replacementGoals(origin, name, meant),
          ),
        },
        message: `the server exits at the unknown directive ${found.name}; did you mean ${found.meant}?`,
      };
    },
  },
  {
    id: 'variable-not-expanded',
    severity: whenValueIsUnusable,
    description: 'a directive has a variable that nothing replaces',
    fix: {
      summary: "Pass the setting in the container's args as $(NAME), with NAME defined in env",
      remedy: remedies.announcePodIp,
    },
    confirm: '--fault master-delete',
    of: 'both',
    check(server) {
      const [found] = unexpandedDirectives(server);
      if (!found) return null;
      return {
        origin: found.origin,
        correction: (setup) => passedAsFlags(server, setup.server),
        // Only for cluster-announce-ip is the intended value of an undefined variable known.
        ...(found.name !== 'cluster-announce-ip' && { remedy: null }),
        message: `${found.name} gets the variable's name as its value: Redis expands none, and Kubernetes only a defined $(NAME) in command and args`,
      };
    },
  },
  {
    id: 'script-not-executable',
    severity: 'error',
    description: "a container's command is a mounted file without the execute bit",
    fix: {
      summary: 'Mount the script with an executable mode',
      snippet: snippets.inPodSpec(
        'volumes:',
        '  - name: scripts',
        '    configMap: { name: redis, defaultMode: 365 } # 0555',
      ),
    },
    confirm: '--fault noop',
    of: 'both',
    check(server) {
      const [found] = unexecutableScripts(server);
      if (!found) return null;
      const { container, file } = found;
      return {
        origin: file.modeOrigin,
        correction: executableMode(file),
        message: `${file.key} has mode 0${file.mode.toString(8)}, so container ${container.name} fails with "permission denied"`,
      };
    },
  },
  {
    id: 'script-has-crlf',
    severity: whenScriptStartsContainer,
    description: 'a script that the pod runs has CRLF line ends',
    fix: {
      summary: 'Save the script with LF line ends',
      snippet: shell("sed -i 's/\\r$//' start.sh"),
    },
    confirm: '--fault noop',
    of: 'both',
    check({ containers }) {
      const [file] = containers.flatMap(crlfFiles);
      if (!file) return null;
      return {
        origin: file.origin,
        // The edits would print the whole script.
        snippet: shell(`sed -i 's/\\r$//' ${plainWord(file.key) ?? 'FILE'}`),
        correction: {
          goals:
            file.origin.object.kind === 'ConfigMap' && file.origin.path[0] === 'data'
              ? [valueGoal(file.origin, file.text.replaceAll('\r\n', '\n'))]
              : [],
        },
        message: `${file.key} has CRLF line ends, and a shell takes the CR for a part of each line`,
      };
    },
  },
  {
    id: 'config-file-missing',
    severity: 'error',
    description: "nothing provides the server's configuration file",
    fix: { summary: 'Mount the file at that path, or correct the path' },
    confirm: '--fault noop',
    of: 'both',
    check({ settings: { file }, launch, start, container }) {
      if (file === null || launch === null || launch.isConditional || !start.isComplete)
        return null;
      // The first step is the container's command, which the later ones spell out.
      if (!isAbsent(container, file, start.steps.slice(1, start.steps.indexOf(launch))))
        return null;
      return {
        origin: launch.wordOrigins?.[1] ?? launch.origin,
        message: `the server exits, because no volume, script or image provides ${file}`,
      };
    },
  },
  {
    id: 'config-file-after-options',
    severity: 'error',
    description: 'the configuration file follows an option, which takes it for a value',
    fix: { summary: configFileFirst },
    confirm: '--fault noop',
    of: 'both',
    check({ settings, launch, container }) {
      if (launch === null || settings.file !== null) return null;
      for (const { name, words, origin } of settings.directives) {
        // Only a module and a Sentinel's scripts take a path after another value.
        if (name === 'loadmodule' || name.startsWith('sentinel ')) continue;
        const file = words
          .slice(1)
          .find(
            (word) =>
              word?.startsWith('/') && launch.words.includes(word) && mountAt(container, word),
          );
        if (file)
          return {
            origin,
            message: `the server takes ${file} for a further value of --${name}, because only its first argument can be the configuration file`,
          };
      }
      return null;
    },
  },
  {
    id: 'probe-port-wrong',
    severity: 'warning',
    description: "a probe dials another port than the server's",
    fix: { summary: "Give the probe the server's port, with -p for redis-cli" },
    confirm: '--fault noop',
    of: 'both',
    check(server) {
      const { container, containers, sharesContainer } = server;
      const own = [settingValue(server, 'port'), settingValue(server, 'tls-port')]
        .map((value) => value ?? Number.NaN)
        .filter((port) => port !== 0);
      // A container that declares no port may listen on any.
      const beside = containers
        .filter((one) => one !== container && keepsRunning(one))
        .map(({ spec }) => declaredPorts(spec));
      if (
        sharesContainer ||
        own.some(Number.isNaN) ||
        [own, ...beside].some(({ length }) => length === 0)
      )
        return null;
      // A filter such as sed may put another port into the file without naming the setting.
      const inFilters = server.beforeStart.steps
        .filter(({ program }) => program === 'sed' || program === 'awk')
        .flatMap(({ text }) => text.match(/\d+/g) ?? []);
      const open = [...own, ...beside.flat(), ...inFilters.map(Number)];
      for (const field of probeFields) {
        const ports = portsOfProbe(container, field);
        // A node's cluster bus accepts a TCP probe too.
        if (
          ports.length === 0 ||
          ports.some((port) => open.includes(port) || own.includes(port - busOffset))
        )
          continue;
        return {
          origin: below(container.origin, field),
          message: `the ${field.replace('Probe', ' probe')} dials port ${ports[0]}, but the server listens on ${own.join(' and ')}`,
        };
      }
      return null;
    },
  },
  {
    id: 'server-daemonizes',
    faultyDirective: 'daemonize',
    severity: 'error',
    description: "daemonize yes ends the container's main process",
    fix: { summary: 'Keep the server in the foreground', remedy: remedies.inForeground },
    confirm: '--fault noop',
    of: 'both',
    check(server) {
      if (server.launch?.isChild !== false || settingValue(server, 'daemonize') !== true)
        return null;
      return {
        origin: originOf(server, 'daemonize'),
        message: 'the server goes to the background, and the container ends at once',
      };
    },
  },
];
