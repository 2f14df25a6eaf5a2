/** The plan's assumptions, one to a line. An empty list is a statement too; a missing one is not. */
export function assumptionTexts(assumes: readonly string[] | undefined): readonly string[] {
  if (assumes?.length === 0) return ["nothing, says the plan's author"];
  return assumes?.map((text) => text.trim().replaceAll(/\s+/g, ' ')) ?? [];
}

/** The assumptions with a prefix, for a place that has no heading. */
export function assumptionLines(assumes: readonly string[] | undefined): readonly string[] {
  return assumptionTexts(assumes).map((text) => `assumed: ${text}`);
}
