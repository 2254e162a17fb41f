// The examples and choices that a module's page declares for its fields.
import { createContext } from 'preact';
import { useState } from 'preact/hooks';
import { get, query, sentence } from './api';
import { useRepeat } from './hooks';
import { isTable } from './outputModel';
import type { Page, PageArgument } from './pageModel';

const REFRESH_SECONDS = 60;
const MAX_CHOICES = 2000;

export interface Suggestion { example: string; choices?: string[]; problem?: string }

/** By argument name. */
export const SuggestionsContext = createContext(new Map<string, Suggestion>());

const CLUSTER_LISTS = {
  pools: async () => (await get<{ name: string }[]>('cluster/pool')).map(({ name }) => name),
  hosts: async () => (await get<{ host: string }[]>('cluster/osd_usage')).map(({ host }) => host),
  classes: async () => (await query({ prefix: 'osd crush class ls' })).output as string[],
};

async function firstColumnOf(prefix: string): Promise<string[]> {
  const { output } = await query({ format: 'table-json', prefix });
  if (!isTable(output)) {
    throw new Error(`'${prefix}' did not return a table.`);
  }
  return output.rows.map(([cell]) => String(cell ?? ''));
}

async function read({ example, choices, choices_command: command }: PageArgument): Promise<Suggestion> {
  if (!choices && !command) {
    return { example };
  }
  try {
    const names = await (choices ? CLUSTER_LISTS[choices]() : firstColumnOf(command));
    return { example, choices: [...new Set(names)].filter(Boolean).slice(0, MAX_CHOICES) };
  } catch (error) {
    return { example, problem: sentence(error) };
  }
}

export function useSuggestions(page: Page): Map<string, Suggestion> {
  const declared = Object.entries(page.arguments);
  const [suggestions, setSuggestions] = useState(new Map<string, Suggestion>(declared.map(([name, { example }]) => [name, { example }])));
  useRepeat('suggestions', async () => {
    await Promise.all(declared.map(async ([name, argument]) => {
      const suggestion = await read(argument);
      setSuggestions((known) => new Map(known).set(name, suggestion));
    }));
  }, REFRESH_SECONDS, ['changed']);
  return suggestions;
}
