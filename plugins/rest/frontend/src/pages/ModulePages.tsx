import { useContext, useEffect } from 'preact/hooks';
import { events, type Values } from '../api';
import type { Command } from '../commandModel';
import { useLive } from '../hooks';
import { HostContext } from '../moduleHost';
import { inputsOf, linkToPage, pageId, setInputs, type Page, type PagesByModule, type Section } from '../pageModel';
import { Problem } from '../parts/Notes';
import type { ModuleStatus } from '../replies';
import { SuggestionsContext, useSuggestions } from '../suggestions';
import { CommandForm, Field, valuesOf } from './CommandForm';
import { ModuleJobs } from './ModuleJobs';
import { NamedMetric } from './ModuleMetrics';
import { State } from './Modules';
import { callOf, OutputSection, useOutputs } from './PageOutput';

interface Props { module: string; page: Page; commands: Command[]; inputs: Values }

function Inputs({ page, commands, inputs }: Props) {
  const declared = commands.filter(({ prefix }) => page.sections.some(({ command }) => command === prefix))
    .flatMap((command) => command.arguments);
  // The sections that require an input say so. The others are shown without it.
  const fields = page.inputs.flatMap((input) => declared.find(({ name }) => name === input) ?? [])
    .map((argument) => ({ ...argument, required: false }));
  function apply(event: SubmitEvent) {
    event.preventDefault();
    setInputs(valuesOf(event.currentTarget as HTMLFormElement, fields));
  }
  return (
    <form class="card inputs" aria-label="Inputs" onSubmit={apply}>
      {fields.map((argument) => <Field argument={argument} initial={inputs[argument.name]} isCompact />)}
      <button class="main">Show</button>
    </form>
  );
}

function Sections(props: Props) {
  const { module, page, commands, inputs } = props;
  const host = useContext(HostContext);
  const commandOf = (section: Section) => commands.find(({ prefix }) => prefix === section.command);
  const calls = page.sections.map((section) => {
    const command = commandOf(section);
    return command && section.view !== 'form' ? callOf(host, command, { ...inputs, ...section.args }) : undefined;
  });
  const outputs = useOutputs(calls.flatMap((call) => (call?.missing.length === 0 ? call : [])), page.refresh_s);

  function show(section: Section, index: number) {
    const [command, call] = [commandOf(section), calls[index]];
    if (section.view === 'jobs') {
      return <ModuleJobs module={module} title={section.title} names={section.jobs} showsEmpty />;
    }
    if (section.view === 'metric') {
      return <NamedMetric module={module} name={section.metric} title={section.title} />;
    }
    if (!command) {
      return <Problem text={`The command '${section.command}' is not available.`} />;
    }
    return section.view === 'form'
      ? <CommandForm command={command} section={section} initial={inputs} />
      : <OutputSection section={section} view={section.view} call={call!} output={outputs.get(call!.line)} {...{ commands, inputs }} />;
  }
  return (
    <>
      {page.inputs.length > 0 && <Inputs {...props} />}
      <div class="sections">{page.sections.map((section, index) => <div data-view={section.view}>{show(section, index)}</div>)}</div>
    </>
  );
}

function PageBody({ module, page, query }: { module: string; page: Page; query: string }) {
  const [commands, problem] = useLive<Command[]>('command', 10);
  const suggestions = useSuggestions(page);
  if (!commands) {
    return <Problem text={problem} />;
  }
  // The key discards the output and the form values of other inputs.
  return (
    <SuggestionsContext.Provider value={suggestions}>
      <Sections key={query} module={module} page={page} commands={commands} inputs={inputsOf(page, query)} />
    </SuggestionsContext.Provider>
  );
}

/** The pages that a module declares, as tabs. */
export function ModulePages({ module, id, query, all }: { module: string; id?: string; query: string; all?: PagesByModule }) {
  const [modules, problem] = useLive<ModuleStatus[]>('module', 2, ['changed']);
  const status = modules?.find(({ name }) => name === module);
  const pages = all && Object.hasOwn(all, module) ? all[module] : [];
  const page = pages.find((_page, index) => !id || pageId(pages, index) === id);
  const title = page?.title ?? module;
  const isPolled = page?.sections.some(({ command, view }) => command && view !== 'form');
  useEffect(() => void (document.title = `${title} · MgrPlatform`), [title]);
  return (
    <div class="stack">
      <div class="bar">
        <h1>{title}</h1>
        {status && status.state !== 'running' && <State module={status} />}
        <span class="grow" />
        <a href={`#modules/${module}`}>Manage<span class="wide"> module {module}</span></a>
        {isPolled && <button onClick={() => events.dispatchEvent(new Event('changed'))}>Refresh</button>}
      </div>
      {pages.length > 1 && (
        <div class="tabs">
          {pages.map((one, index) => <a href={linkToPage(module, pages, index)} aria-current={one === page && 'page'}>{one.title}</a>)}
        </div>
      )}
      <Problem text={problem || status?.reason} />
      {page
        ? <PageBody key={JSON.stringify(page)} module={module} page={page} query={query} />
        : all && <p class="note">Module {module} is not running, or has no such page.</p>}
    </div>
  );
}
