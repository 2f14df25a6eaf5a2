/** How a server is started and gets its password, in words that a snippet may quote. */

import { parseImageName } from '../../kube/image-name.ts';
import { isPlainImage } from '../../kube/original-image.ts';
import type { Origin } from '../../kube/resolved/origin.ts';
import type { Container } from '../../kube/resolved/pod.ts';
import { asList } from '../../model/json-value.ts';
import type { PasswordFacts, StartFacts } from '../../model/server-facts.ts';
import { sensitiveFlag } from '../../model/text/password-names.ts';
import { plainWord } from '../../model/text/shell-word.ts';
import { shellStays } from '../../provider/embedded/agent/image/image-facts.ts';
import type { ImageBase } from '../../provider/embedded/agent/image/image-match.ts';
import { meantDirective } from '../../redis/directive-names.ts';
import type { Server } from './server.ts';
import { wordsOf } from './settings.ts';
import type { Step } from './trace.ts';

/** `start.sh of ConfigMap redis`; null for a text that is no mounted file. */
export function fileName({ object, path }: Origin): string | null {
  const [key, name] = [plainWord(path[1]), plainWord(object.metadata.name)];
  const isFile = ['ConfigMap', 'Secret'].includes(object.kind);
  return isFile && key && name ? `${key} of ${object.kind} ${name}` : null;
}

/** Whether further arguments of the container end up as the last ones of the server. */
export function takesArguments({ launch, start }: Server): boolean {
  if (launch === null) return false;
  const isPassedOn =
    launch.text.trimEnd().endsWith('"$@"') && launch.words.at(-1) === start.steps[0]?.words.at(-1);
  return launch.wordOrigins !== undefined || isPassedOn;
}

const commandFields = [
  'command',
  'args',
  'lifecycle',
  'livenessProbe',
  'readinessProbe',
  'startupProbe',
];

/** A hardened image has no shell. A command, a probe or a hook that needs one shows that it is there. */
export function hasShell({ spec }: Container): boolean {
  const commands = JSON.stringify(commandFields.map((field) => spec[field]));
  return isPlainImage(String(spec.image)) || /["/.](ba)?sh"/.test(commands);
}

/** The official images are built on Debian, unless the tag says Alpine. A digest does not tell. */
function baseOf(image: string): ImageBase | null {
  const { tag, digest } = parseImageName(image);
  if (!isPlainImage(image) || (tag === null && digest !== null)) return null;
  return tag?.includes('alpine') ? 'busybox' : 'debian';
}

/** The command that lacks `exec`, so that a shell surely stays above the server. */
export function childOfShell({ launch, start, container, workload }: Server): Step | null {
  if (launch === null || launch.isChild) return launch;
  const [first, ...rest] = start.steps.slice(0, start.steps.indexOf(launch) + 1);
  const base = baseOf(String(container.spec.image));
  if (!first || !/^(d?a)?sh$/.test(first.program) || base === null) return null;
  const script = first.words.slice(1).find((word) => !/^([-+]|pipefail$)/.test(word));
  if (!shellStays(base, script ?? '')) return null;
  const inline = rest.filter(({ origin }) => origin.object === workload);
  const last = inline.at(-1);
  // A sourced script runs in the same shell, so its exec counts.
  if (!last || last.program === '.') return null;
  return inline.some(({ text }) => /(^|\s)exec\s/.test(text)) ? null : last;
}

/** A container's argument for a script, in which `$(NAME)` would run a command. */
function asShellWord(word: string): string {
  if (/^[\w./:=-]+$/.test(word)) return word;
  const escaped = word.replaceAll(/\$\((\w+)\)|["$`\\]/g, (match, name?: string) =>
    name ? `\${${name}}` : `\\${match}`,
  );
  return `"${escaped}"`;
}

export function startFacts(server: Server): StartFacts | null {
  const { launch, container } = server;
  if (launch === null) return null;
  if (launch.wordOrigins !== undefined) {
    const given = asList(container.spec.command).map(String);
    // Without a command, the official image's entry point adds the program and changes the user.
    const addsProgram = launch.wordOrigins[0] === container.origin;
    const command =
      given.length > 0 ? given : ['docker-entrypoint.sh', ...(addsProgram ? [launch.program] : [])];
    const words = [...command, ...asList(container.spec.args).map(String)];
    return {
      form: 'arguments',
      command: isQuotable(command) ? command : null,
      line: isQuotable(words) ? words.map(asShellWord).join(' ') : null,
    };
  }
  const line = launch.text
    .replaceAll(/\s*\\\n\s*/g, ' ')
    .trim()
    .replace(/^exec\s+/, '');
  // A redirection, an assignment or a command in the background cannot be moved elsewhere.
  const isSimple = !/[<>`]|^\w+=/.test(line) && !['&', '|'].includes(launch.end);
  return {
    form: 'script',
    script: fileName(launch.origin) ?? `the script of the container ${plainWord(container.name)}`,
    line: isSimple && isQuotable([line]) && isQuotable(wordsOf(line)) ? line : null,
    staysAsParent: childOfShell(server) === launch,
    passesArguments: takesArguments(server),
  };
}

const onlyVariable = /^\$(\w+|@|\{\w+\}|\(\w+\))$/;

/** Whether no word can be a secret, or break out of the line that it is shown in. */
function isQuotable(words: readonly string[]): boolean {
  let isSensitive = false;
  return words.every((word) => {
    if (!/^[ -~]{0,400}$/.test(word) || /\$\{\w+[^\w}]/.test(word)) return false;
    if (!word.startsWith('--')) return !isSensitive || onlyVariable.test(word);
    isSensitive = sensitiveFlag.test(word) || meantDirective(word.slice(2)) !== undefined;
    return !isSensitive || /^--[\w-]+$/.test(word);
  });
}

/** Null when the manifests show no password. */
export function passwordFacts(server: Server): PasswordFacts | null {
  const { container, beforeStart } = server;
  const setting = server.setting('requirepass');
  const { by, variable } = server.login();
  const { variables, unknownSources } = container;
  const given = ['command', 'args'].flatMap((field) => asList(container.spec[field])).join(' ');
  const [, named] =
    /requirepass\s+(?:\\?["'])?\$[({]?(\w+)/.exec(`${given}\n${beforeStart.text}`) ?? [];
  // A variable that the container's own start uses and never sets comes from its envFrom.
  const isInherited =
    unknownSources.length > 0 &&
    /^[A-Z]/.test(named ?? '') &&
    server.start.isComplete &&
    `${given}\n${server.start.text}`.includes(String(named)) &&
    !new RegExp(`${named}:?=|\\bread\\b`).test(server.start.text);
  const usual = ['REDIS_PASSWORD', 'VALKEY_PASSWORD'];
  const isAcl = by === 'user' || by === 'aclfile';
  const candidates = isAcl ? [variable, named] : [named, 'REDISCLI_AUTH', ...usual];
  const source = candidates.find(
    (name) => name !== undefined && (variables.has(name) || (isInherited && name === named)),
  );
  const isAbsent =
    setting.state === 'default' ||
    (setting.state === 'set' ? setting.words[0] === '' : setting.origin === null && !source);
  if (isAbsent && !isAcl) return null;
  const from = variables.get(source ?? '')?.from;
  const [name, key] = from?.kind === 'Secret' ? [plainWord(from.name), plainWord(from.key)] : [];
  const fileVariable = source
    ? null
    : ((named ? [named] : usual).map((one) => passwordFileVariable(server, one)).find(Boolean) ??
      null);
  return {
    ...(fileVariable && { fileVariable }),
    variable: /^\w+$/.exec(source ?? '')?.[0] ?? null,
    secret: name && key ? { name, key } : null,
  };
}

/** The container's variable whose file the start reads into requirepass, directly or through `holder`. */
function passwordFileVariable({ container, start }: Server, holder: string): string | null {
  const content = String.raw`"?\$\((?:cat |<) *"?\$\{?(\w+)\}?"?\)"?(?![^\s;])`;
  const name = new RegExp(String.raw`(?:requirepass\s+|\b${holder}=)${content}`).exec(
    start.text,
  )?.[1];
  return name && container.variables.has(name) && !start.text.includes(`${name}=`) ? name : null;
}
