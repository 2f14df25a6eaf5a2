import { posix } from 'node:path';
import type { Position } from '../../../model/errors.ts';
import { asList, asMap, asText, type JsonMap } from '../../../model/json-value.ts';
import type { YamlPath } from '../../../model/yaml/document.ts';
import type { Reading } from '../reading.ts';
import type { Declaration } from '../repository.ts';
import { deployed, routesOf } from './deployed.ts';
import { chooseAmong, type Reference } from './references.ts';
import { Substitution } from './variables.ts';

const sourceGroup = 'source.toolkit.fluxcd.io';
/** The parts of a source that say which chart it is. */
const locating = /^(\/spec)?$|^\/spec\/(url|ref|chart|version|sourceRef|valuesFile)/;

type From = Omit<Reference, 'kind' | 'name'>;

/** The chart of a HelmRelease, and the values files that replace its defaults. */
export function readChart(reading: Reading, release: Declaration, from: From): void {
  const spec = asMap(release.value.spec);
  if (spec.chartRef === undefined) {
    readChartSpec(reading, release, ['spec', 'chart', 'spec'], asMap(asMap(spec.chart).spec), from);
    return;
  }
  const reference = asMap(spec.chartRef);
  const at = release.at(['spec', 'chartRef']);
  const source = findSource(reading, reference, from);
  if ('why' in source) {
    // The source has the chart's name too. Mostly it is the source's own.
    reading.chartName = asText(reference.name);
    reading.problem(at, source.why, 'repo');
    reading.problem(at, `${source.why}, so the chart's version is not known`, 'chartVersion');
    return;
  }
  const { url, ref } = asMap(source.value.spec);
  if (reference.kind === 'HelmChart') {
    const namespace = asText(reference.namespace) ?? from.namespace;
    readChartSpec(reading, source, ['spec'], asMap(source.value.spec), { ...from, namespace });
  } else if (reference.kind === 'OCIRepository') {
    const { digest, semver, tag } = asMap(ref);
    const [, registry = '', name = ''] =
      /^(?:(.*)\/)?([^/]*)$/s.exec(String(url).replace(/\/$/, '')) ?? [];
    reading.setRemoteChart(
      registry,
      digest ? `${name}@${digest}` : name,
      source.at(['spec', 'url']),
    );
    // A tag has _ where the version has +.
    const version = semver ?? String(tag === 'latest' ? '' : (tag ?? '')).replace('_', '+');
    if (!digest) reading.setVersion(version);
    else if (reading.chartName !== null) reading.chartName = name;
  } else {
    reading.chartName = asText(reference.name);
    reading.problem(at, `a chart from a ${reference.kind} cannot be fetched`, 'repo');
  }
}

function findSource(reading: Reading, reference: JsonMap, from: From) {
  const { repository } = reading;
  const [kind, name] = [String(reference.kind ?? 'HelmRepository'), String(reference.name)];
  const namespace = asText(reference.namespace) ?? from.namespace;
  const all = repository.byName(kind, sourceGroup).get(name) ?? [];
  const found = chooseAmong(reading, all, { ...from, kind, name, namespace });
  if ('why' in found) return found;
  reading.reads(found.file);
  const isBeside = posix.dirname(found.file) === posix.dirname(from.file);
  const substitution = isBeside
    ? new Substitution(reading, from.routes)
    : Substitution.of(reading, found);
  const routes = isBeside ? from.routes : routesOf(reading, found.file);
  const built = deployed(reading, found, routes, locating);
  return { ...found, value: substitution.object(built) };
}

function readChartSpec(
  reading: Reading,
  owner: Declaration,
  path: YamlPath,
  spec: JsonMap,
  from: From,
): void {
  const at = (...rest: YamlPath) => owner.at([...path, ...rest]);
  const chart = asText(spec.chart);
  const reference = asMap(spec.sourceRef);
  if (!chart || reference.name === undefined) {
    reading.problem(
      at(),
      'it names no chart with its source, and is no patch of a release that does',
    );
    return;
  }
  const source = findSource(reading, reference, from);
  const isByPath = reference.kind === 'GitRepository' || reference.kind === 'Bucket';
  if (isByPath) readChartByPath(reading, { chart, reference, source, from }, at('sourceRef'));
  else {
    reading.setVersion(spec.version);
    if ('why' in source) {
      reading.chartName = reading.known(chart, "the chart's name", null);
      reading.problem(at('sourceRef'), source.why, 'repo');
    } else {
      reading.setRemoteChart(
        String(asMap(source.value.spec).url),
        chart,
        source.at(['spec', 'url']),
      );
    }
  }
  const files = [spec.valuesFile ?? [], asList(spec.valuesFiles)].flat().map(String);
  const isOptional = spec.ignoreMissingValuesFiles === true;
  // The files of a Git source are named from its root, and those of a packaged chart from the chart.
  const inChart = (file: string) =>
    posix.relative(posix.join('/', isByPath ? chart : ''), posix.join('/', file));
  for (const [index, file] of files.entries()) {
    const position = at('valuesFiles', index);
    if (reading.localChart !== null) {
      reading.addValuesFile(
        reading.repository.fromRoot(file, from.file),
        file,
        position,
        isOptional,
      );
      continue;
    }
    const text = reading.chartFileText(inChart(file), position, isOptional);
    if (text !== null) reading.addValues(text, file, position);
  }
  if (files.length > 0 && !files.map(inChart).includes('values.yaml')) {
    reading.remark(
      at('valuesFiles'),
      "Flux uses these files in place of the chart's values.yaml; here they are merged over it",
    );
  }
}

function readChartByPath(
  reading: Reading,
  {
    chart,
    reference,
    source,
    from,
  }: { chart: string; reference: JsonMap; source: ReturnType<typeof findSource>; from: From },
  at: Position,
): void {
  if (reading.known(chart, "the chart's path", null) === null) return;
  reading.chartFolder = chart;
  const path = reading.repository.fromRoot(chart, from.file);
  const { url, ref } = 'why' in source ? ({} as JsonMap) : asMap(source.value.spec);
  // The source from which Flux applies this very file is this repository, whatever its URL.
  const isOwnSource = from.routes.some(({ applier }) => {
    const { kind, name } = asMap(asMap(applier?.value.spec).sourceRef);
    return kind === reference.kind && name === reference.name;
  });
  const isHere =
    isOwnSource ||
    (reference.kind === 'GitRepository' && reading.isThisRepository(asText(url), path, at));
  if (!isHere) {
    reading.chartName = posix.basename(chart);
    const message = `chart ${chart} is in ${reference.kind} ${reference.name}, which is not this repository`;
    reading.problem(at, message, 'repo');
    return;
  }
  reading.setLocalChart(path, chart, at);
  const pin = ['commit', 'name', 'semver', 'tag'].find((field) => asMap(ref)[field]);
  if (pin && !String(asMap(ref)[pin]).startsWith('refs/heads/')) {
    reading.remark(at, `the chart is read from this checkout, not at ${asMap(ref)[pin]}`);
  }
}
