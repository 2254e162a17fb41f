import { useEffect, useState } from 'preact/hooks';
import { get, readKeyAdvice, sentence, setKey, type Session } from '../api';
import { Problem } from '../parts/Notes';

export function Login({ notice, onEnter }: { notice: string; onEnter: (session: Session) => void }) {
  const [problem, setProblem] = useState(notice);
  const [advice, setAdvice] = useState<string>();
  useEffect(() => void readKeyAdvice().then(setAdvice, () => undefined), []);
  function submit(event: SubmitEvent) {
    event.preventDefault();
    const key = String(new FormData(event.target as HTMLFormElement).get('key')).replace(/\s/g, '');
    if (!/^[\w.@-]+:\w+$/.test(key)) {
      setProblem("Enter the key as NAME:KEY, for example ada:3f9c…");
      return;
    }
    setKey(key);
    get<Session>('session').then(onEnter, (error) => setProblem(sentence(error)));
  }
  return (
    <main class="entrance">
      <form class="card login" onSubmit={submit}>
        <h1 class="brand"><img src="icon.svg" alt="" />MgrPlatform</h1>
        <label>Key<input name="key" type="password" placeholder="NAME:KEY" autocomplete="current-password" autofocus required /></label>
        <Problem text={problem} />
        <button class="main">Log in</button>
        <p class="faint">
          <code>mgrp dev</code> prints a key at startup.{advice && <> To create one, run <code>{advice}</code>.</>}
        </p>
      </form>
    </main>
  );
}
