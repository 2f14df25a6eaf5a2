/** Edits the team's own templates: it edits Helm's output, and carries the changed lines back. */
import { basename } from 'node:path';
import { chartOriginOf, objectName } from '../../../kube/manifest-source.ts';
import { podTemplatePath } from '../../../kube/pod-template.ts';
import { canonicalJson, fieldAt } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { isReleaseFile } from '../../../model/release-file.ts';
import { type Snippet, yaml } from '../../../model/verdict/fix.ts';
import type { Source } from '../../../source/source.ts';
import { alignment, changedRange } from '../../alignment.ts';
import { applyEdits, type ObjectEdit } from '../../edits.ts';
import type { Candidate, Texts, WriterTask } from '../../ports.ts';
import { declaredIn, originOf, withEdit, withObject } from '../manifests.ts';
import { type Layout, layoutOf } from './layout.ts';
import { namesIn, withNames, withNamespace, withSelector } from './names.ts';
import { type Splice, splicesFor } from './splices.ts';

type FileSplice = Splice & { readonly file: string };

export async function* templateWriter(task: WriterTask): AsyncIterable<Candidate> {
  const { draft, source, edits } = task;
  const byObject = Map.groupBy(edits ?? [], (edit) => originOf(edit).object);
  const splices: FileSplice[] = [];
  for (const [object, own] of byObject) {
    const layout = object.kind === 'Secret' ? null : layoutOf(object, draft);
    if (layout === null) return;
    const named = source.objects.filter(
      (one) => one !== object && (one.kind === 'Service' || podTemplatePath(one)),
    );
    const made = splicesOf(
      layout,
      own,
      named.flatMap((one) => layoutOf(one, draft) ?? []),
    );
    if (made === null) return;
    splices.push(...made);
  }
  const [[object], [first]] = [[...byObject.keys()], splices];
  if (!object || !first) return;
  const texts = new Map(
    [...Map.groupBy(splices, ({ file }) => file)].map(([file, own]) => [
      file,
      spliced(draft.read(file) ?? '', own),
    ]),
  );
  if (!(await rendersEdits(task, texts)) || !(await followsRelease(task, texts))) return;
  const place = { object: objectName(object), file: first.file, line: first.line };
  yield { texts, place, snippet: snippetOf(splices) };
}

function splicesOf(
  layout: Layout,
  edits: readonly ObjectEdit[],
  others: readonly Layout[],
): readonly FileSplice[] | null {
  const { output, file, lines } = layout;
  const textAfter = (all: readonly ObjectEdit[]) =>
    all.reduce<string | null>(
      (text, edit) => {
        const [declared] = declaredIn(text ?? '');
        if (text === null || !declared) return null;
        return edit.kind === 'create'
          ? withObject(text, declared, edit.object)
          : withEdit(text, declared, edit);
      },
      `${output.join('\n')}\n`,
    );
  const splices: FileSplice[] = [];
  // A new object has another parent than lines at the end of its neighbour.
  for (const group of Map.groupBy(edits, ({ kind }) => kind === 'create').values()) {
    const edited = textAfter(group)?.trimEnd().split('\n');
    if (!edited) return null;
    // The shortest diff may split one insertion around a line that it happens to repeat.
    const { start, removed, added } = changedRange(output, edited);
    const gaps =
      removed === 0
        ? [{ start, removed, newStart: start, added: added.length }]
        : alignment(output, edited);
    for (const gap of gaps) {
      const made = splicesFor(layout, gap, edited.slice(gap.newStart, gap.newStart + gap.added));
      if (made === null) return null;
      for (const splice of made) {
        if (needsTheseValues(splice.added.join('\n'), layout, others)) return null;
        const old = lines.filter(({ number }) => number >= splice.line).slice(0, splice.removed);
        const literal = old.map(({ text }) => text).join('\n');
        const written = withSelector(splice.added, layout, (rest) =>
          withNames(withNamespace(rest, [layout, ...others]), [layout, ...others], literal),
        );
        if (written === null) return null;
        splices.push({ ...splice, file, added: written });
      }
    }
  }
  return splices;
}

/** Whether the text would do harm under other values, which no run of this plan could show. */
function needsTheseValues(added: string, own: Layout, others: readonly Layout[]): boolean {
  const has =
    (pattern: RegExp) =>
    ({ lines }: Layout) =>
      lines.some(({ text }) => pattern.test(text));
  // With fewer pods, a fence refuses every write.
  if (/min-(replicas|slaves)-to-write/.test(added))
    return [own, ...others].some(has(/\breplicas: *\{\{/));
  // With TLS or another port, a client cannot connect.
  return /-cli\b/.test(added) && has(/\{\{[^}]*tls|(containerPort:|--port)\W*\{\{/i)(own);
}

function spliced(text: string, splices: readonly Splice[]): string {
  const eol = /\r?\n/.exec(text)?.[0] ?? '\n';
  const isEnded = text.endsWith('\n');
  const lines = (isEnded ? text : `${text}${eol}`).split(/(?<=\n)/);
  for (const { line, removed, added } of splices.toSorted((a, b) => a.line - b.line).toReversed())
    lines.splice(line - 1, removed, ...added.map((one) => `${one}${eol}`));
  return isEnded ? lines.join('') : lines.join('').replace(/\r?\n$/, '');
}

/** Whether each edited field is exactly as wanted. The engine judges the other fields. */
async function rendersEdits({ draft, source, edits }: WriterTask, texts: Texts): Promise<boolean> {
  const { objects = [] } = (await draft.render(texts)) ?? {};
  const expected = applyEdits(source.objects, edits ?? []);
  return (edits ?? []).every((edit) => {
    const { object, path } = originOf(edit);
    const wanted = edit.kind === 'create' ? edit.object : expected[source.objects.indexOf(object)];
    const summary = (one: KubeObject) => canonicalJson([objectName(one), fieldAt(one, path)]);
    return wanted !== undefined && objects.some((one) => summary(one) === summary(wanted));
  });
}

/** Whether the templates render under another release name and namespace, without those of this release. */
async function followsRelease({ draft, source }: WriterTask, texts: Texts): Promise<boolean> {
  const release = source.chart?.release.name;
  const namespace =
    source.chart?.release.namespace ??
    draft.plan.provider.namespace ??
    source.objects.find(({ metadata }) => metadata.namespace)?.metadata.namespace ??
    'default';
  // A release file fixes the name, and there this setting only chooses among several releases.
  const renamed = isReleaseFile(draft.plan.setup.chart ?? '') ? {} : { releaseName: 'other-name' };
  const setup = { ...renamed, namespace: 'other-space', selector: null };
  const after = await draft.render(texts, setup);
  if (after === null) return false;
  const outputOf = ({ objects }: Source) =>
    objects.flatMap((one) => chartOriginOf(one)?.output ?? []).join('\n');
  const known = new Set(
    namesIn(outputOf(source)).filter((word) => `-${word}-`.includes(`-${release}-`)),
  );
  const ofNamespace = new RegExp(String.raw`(\.|namespace: )${namespace}(?![\w-])`, 'g');
  const leftIn = (other: Source) => [
    ...namesIn(outputOf(other)).filter((word) => known.has(word)),
    ...(outputOf(other).replaceAll(/["']/g, '').match(ofNamespace) ?? []),
  ];
  const left = leftIn(after);
  if (left.length === 0) return true;
  // A release called redis shares its name with labels, and a chart may fix its namespace.
  const before = await draft.render(new Map(), setup);
  const constant = new Set(before ? leftIn(before) : []);
  return left.every((word) => constant.has(word));
}

function snippetOf(splices: readonly FileSplice[]): Snippet {
  return yaml(
    ...splices.flatMap(({ file, line, removed, added }) => {
      const lines = removed > 1 ? `lines ${line} to ${line + removed - 1}` : `line ${line}`;
      const how = removed === 0 ? 'before' : added.length === 0 ? 'remove' : 'in place of';
      return [`# in ${basename(file)}, ${how} ${lines}`, ...added];
    }),
  );
}
