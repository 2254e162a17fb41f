import { createContext, type RefObject } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { events, get, sentence, type Session } from './api';
import type { PagesByModule } from './pageModel';

const RETRY_SECONDS = 5;

export const SessionContext = createContext<Session>({ name: '', read_only: true });

/** The pages of the modules that are running. */
export const PagesContext = createContext<PagesByModule>({});

/** Runs a step now, every so often and at some events; one at a time, and not while nobody looks. Returns its last failure. */
export function useRepeat(key: string, step: () => Promise<void>, seconds: number, types: string[] = []): string {
  const [problem, setProblem] = useState('');
  useLayoutEffect(() => {
    const ending = new AbortController();
    let isBusy = false, isDue = false, retry = 0;
    async function take() {
      isDue = !document.hidden;
      while (isDue && !isBusy && !ending.signal.aborted) {
        [isDue, isBusy] = [false, true];
        clearTimeout(retry);
        const failure = await step().then(() => '', sentence);
        setProblem(failure);
        retry = failure && seconds > RETRY_SECONDS ? setTimeout(take, 1000 * RETRY_SECONDS) : 0;
        isBusy = false;
      }
    }
    void take();
    const timer = setInterval(take, seconds * 1000);
    types.forEach((type) => events.addEventListener(type, take, ending));
    document.addEventListener('visibilitychange', take, ending);
    return () => {
      clearInterval(timer);
      ending.abort();
    };
  }, [key]);
  return problem;
}

/** A route's newest reply, which stays while a failure is shown beside it. */
export function useLive<T>(path: string, seconds: number, types: string[] = []): [T | undefined, string] {
  const [reply, setReply] = useState<T>();
  return [reply, useRepeat(path, async () => setReply(await get<T>(path)), seconds, types)];
}

export function useWidth(): [RefObject<HTMLDivElement | null>, number] {
  const box = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([entry]) => setWidth(Math.floor(entry.contentRect.width)));
    observer.observe(box.current!);
    return () => observer.disconnect();
  }, []);
  return [box, width];
}
