/** Whether `--chart` names a file that declares a release (Flux, Argo CD, Helmfile), not a chart. */
export function isReleaseFile(chart: string | null | undefined): chart is string {
  return /\.(ya?ml|json|gotmpl)$/.test(chart ?? '') && !chart?.includes('://');
}
