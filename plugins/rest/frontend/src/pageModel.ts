import { queryOf, type Values } from './api';

export type TableView = 'table' | 'list' | 'tiles' | 'bars' | 'lines';

export interface Threshold { columns: string[]; level: 'warning' | 'critical'; from: number | 'nearfull' | 'full' }

/** A button in each row. Either its command or its input is empty. */
export interface RowAction { title: string; command: string; input: string }

export interface PageArgument { example: string; choices: '' | 'pools' | 'hosts' | 'classes'; choices_command: string }

export interface Section {
  view: TableView | 'metric' | 'jobs' | 'form';
  title: string; command: string; args: Record<string, string>; columns: string[]; metric: string;
  jobs: string[]; thresholds: Threshold[]; actions: RowAction[];
  fields: string[]; input_label: string; output: '' | 'text' | 'structured';
}

/** An entry of "pages" in a module's manifest. */
export interface Page { title: string; refresh_s: number; inputs: string[]; arguments: Record<string, PageArgument>; sections: Section[] }

export type PagesByModule = Record<string, Page[]>;

const slugOf = ({ title }: Page) => title.toLowerCase().match(/[a-z0-9]+/g)?.join('-') ?? '';

/** A page's name in its URL: its title, or its position if the title does not identify it. */
export function pageId(pages: Page[], index: number): string {
  const slug = slugOf(pages[index]);
  return /[a-z]/.test(slug) && pages.map(slugOf).indexOf(slug) === index ? slug : String(index + 1);
}

export const linkToPage = (module: string, pages: Page[], index: number): string => (
  index === 0 ? `#pages/${module}` : `#pages/${module}/${pageId(pages, index)}`);

/** The first page that lists a job, or else the module's administration page, which lists all. */
export function linkToJob(all: PagesByModule, module: string, name: string): string {
  const pages = Object.hasOwn(all, module) ? all[module] : [];
  const listsJob = ({ view, jobs }: Section) => view === 'jobs' && (jobs.length === 0 || jobs.includes(name));
  const index = pages.findIndex(({ sections }) => sections.some(listsJob));
  return index < 0 ? `#modules/${module}` : linkToPage(module, pages, index);
}

/** The page's inputs that a URL sets. A link cannot set any other argument. */
export function inputsOf(page: Page, query: string): Values {
  const given = new URLSearchParams(query);
  return Object.fromEntries(page.inputs.filter((name) => given.get(name)).map((name) => [name, given.getAll(name)]));
}

/** Shows the open page with other inputs. */
export function setInputs(inputs: Values): void {
  const query = queryOf(inputs);
  location.hash = location.hash.split('?')[0] + (query && `?${query}`);
}
