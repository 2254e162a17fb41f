// Links from health checks to the pages of running modules that have the input 'health_check'.
import { useContext, useState } from 'preact/hooks';
import { get, queryOf } from '../api';
import type { Command } from '../commandModel';
import { PagesContext, useRepeat } from '../hooks';
import { linkToPage, type Page } from '../pageModel';

const INPUT = 'health_check';
const REFRESH_SECONDS = 30;

export interface HealthLink { title: string; href: string }

/** An argument with a list of choices takes only those codes. */
function takes(page: Page, commands: Command[], code: string): boolean {
  return commands.filter(({ prefix }) => page.sections.some(({ command }) => command === prefix))
    .flatMap((command) => command.arguments)
    .some(({ name, schema }) => name === INPUT && (schema.enum?.includes(code) ?? true));
}

export function useHealthLinks(): (code: string) => HealthLink[] {
  const targets = Object.entries(useContext(PagesContext))
    .flatMap(([module, pages]) => pages.map((page, index) => ({ page, path: linkToPage(module, pages, index) })))
    .filter(({ page }) => page.inputs.includes(INPUT));
  const [commands, setCommands] = useState<Command[]>([]);
  useRepeat(targets.map(({ path }) => path).join(), async () => {
    setCommands(targets.length > 0 ? await get<Command[]>('command') : []);
  }, REFRESH_SECONDS);
  return (code) => targets.filter(({ page }) => takes(page, commands, code))
    .map(({ page, path }) => ({ title: page.title, href: `${path}?${queryOf({ [INPUT]: code })}` }));
}
