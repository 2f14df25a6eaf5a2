/** What a server's start does with the keys of Secrets that are blank in the source. */

import { textsByKey } from '../../kube/resolved/objects.ts';
import type { Container } from '../../kube/resolved/pod.ts';
import { argvOf } from '../../kube/resolved/pod.ts';
import { asList } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { surePasswordWord } from '../../model/text/password-names.ts';
import { printedText } from '../server/settings.ts';
import { fileAt, type Step, serverProgram, traceStart } from '../server/trace.ts';

export interface BlankKey {
  readonly secret: KubeObject;
  readonly key: string;
}

const passwordName = new RegExp(`(${surePasswordWord}|auth|^pw)$`, 'i');
/** `$(cat FILE)`, `$(< FILE)` and the same in backticks. */
const fileContent = /(?:\$\(|`)\s*(?:cat\s|<)\s*["']?([\w./-]+)["']?\s*[)`]/g;
/** Takes the place of a blank file's content, because the trace follows only variables. */
const fileVariable = 'RKC_BLANK_FILE';

export function blankKeysIn(objects: readonly KubeObject[]): readonly BlankKey[] {
  return objects
    .filter(({ kind }) => kind === 'Secret')
    .flatMap((secret) =>
      [...textsByKey(secret)].flatMap(([key, value]) => (value === '' ? { secret, key } : [])),
    );
}

/** A key that has a password. It shows that no installer fills in this Secret. */
export function filledPasswordKey(secret: KubeObject): string | undefined {
  return [...textsByKey(secret)].find(
    ([key, value]) => value !== '' && passwordName.test(key),
  )?.[0];
}

/** The container with its readings of the key as empty variables, which a trace can follow. */
export function withBlank(container: Container, { secret, key }: BlankKey): Container {
  const { spec, files, origin } = container;
  const variables = holdersOf(container, { secret, key });
  const inScript = (text: string) =>
    text.replaceAll(fileContent, (whole, path: string) => {
      const file = fileAt(container, path);
      return file?.origin.object === secret && file.key === key ? `\${${fileVariable}}` : whole;
    });
  const inList = (list: unknown) => asList(list).map((word) => inScript(String(word)));
  const emptied = [...variables, fileVariable].map((name) => ({
    name,
    value: [],
    origin,
    entry: null,
    from: null,
  }));
  const blanked = {
    ...container,
    spec: { ...spec, command: inList(spec.command), args: inList(spec.args) },
    variables: new Map([
      ...container.variables,
      ...emptied.map((blank) => [blank.name, blank] as const),
    ]),
  };
  return {
    ...blanked,
    argv: argvOf(blanked),
    files: new Map(
      [...files].map(([path, file]) => [path, { ...file, text: inScript(file.text) }]),
    ),
  };
}

/** Whether the start demands this password, or leaves `requirepass` without an argument. */
export function failsIfBlank(container: Container, blank: BlankKey): boolean {
  const { secret, key } = blank;
  const variables = holdersOf(container, { secret, key });
  const isMounted = [...container.files.values()].some(({ origin }) => origin.object === secret);
  if (variables.length === 0 && !isMounted) return false;
  const { steps } = traceStart(withBlank(container, blank));
  // The kubelet's `$(NAME)` leaves no name in a script, so only the difference shows its use.
  const before = traceStart(container).steps;
  const names = [...variables, fileVariable].join('|');
  const named = new RegExp(String.raw`\$\{?(${names})\b`);
  const uses = steps.filter(
    ({ text, words }, index) =>
      named.test(text) || text !== before[index]?.text || `${words}` !== `${before[index]?.words}`,
  );
  // A script that tests the variable is prepared for a blank one.
  if (uses.some(({ program }) => ['[', '[[', 'test', 'case'].includes(program))) return false;
  const demanded = new RegExp(String.raw`\$\{(${names}):\?`);
  const isPassword = [key, ...variables].some((name) => passwordName.test(name));
  const broken = uses
    // Only a shell drops an empty word or checks a variable.
    .filter(({ wordOrigins }) => wordOrigins === undefined)
    .filter((step) => lacksArgument(step) || (isPassword && demanded.test(step.text)));
  // A single branch may never be taken. Several that set the password are alternatives.
  return broken.length > 1 || broken.some(({ isConditional }) => !isConditional);
}

/** The container's variables that hold this key of a Secret. */
function holdersOf({ variables }: Container, { secret, key }: BlankKey): readonly string[] {
  return [...variables.values()]
    .filter(
      ({ from }) =>
        from?.kind === 'Secret' && from.name === secret.metadata.name && from.key === key,
    )
    .map(({ name }) => name)
    .filter((name) => /^\w+$/.test(name));
}

function lacksArgument(step: Step): boolean {
  const { program, words, text, input, output } = step;
  if (serverProgram.test(program)) {
    const at = words.indexOf('--requirepass');
    // The shell drops an empty word that has no quotes.
    return (
      at >= 0 && /^(--|$)/.test(words[at + 1] ?? '') && !/--requirepass["']?[\s\\]+["']/.test(text)
    );
  }
  const written = ['echo', 'printf'].includes(program) ? printedText(step) : input;
  return output !== null && /^[ \t]*requirepass[ \t]*$/m.test(written ?? '');
}
