import type { Values } from './api';

export type TableView = 'table' | 'list' | 'tiles' | 'bars' | 'lines';

export interface Section {
  view: TableView | 'metric' | 'jobs' | 'form';
  title: string; command: string; args: Record<string, string>; columns: string[]; metric: string;
}

/** An entry of "pages" in a module's manifest. */
export interface Page { title: string; refresh_s: number; inputs: string[]; sections: Section[] }

export type PagesByModule = Record<string, Page[]>;

const slugOf = ({ title }: Page) => title.toLowerCase().match(/[a-z0-9]+/g)?.join('-') ?? '';

/** A page's name in its URL: its title, or its position if the title does not identify it. */
export function pageId(pages: Page[], index: number): string {
  const slug = slugOf(pages[index]);
  return /[a-z]/.test(slug) && pages.map(slugOf).indexOf(slug) === index ? slug : String(index + 1);
}

export const linkToPage = (module: string, pages: Page[], index: number): string => (
  index === 0 ? `#pages/${module}` : `#pages/${module}/${pageId(pages, index)}`);

/** The page's inputs that a URL sets. A link cannot set any other argument. */
export function inputsOf(page: Page, query: string): Values {
  const given = new URLSearchParams(query);
  return Object.fromEntries(page.inputs.filter((name) => given.get(name)).map((name) => [name, given.getAll(name)]));
}
