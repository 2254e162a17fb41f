// Mounted applications: what must compile, and, marked, what must not.
import type { RequestListener } from 'node:http';
import { MgrModule, defineModule } from 'mgrp';

const app: RequestListener = (request, response) => response.end(request.url);
const handler = (request: Request) => new Response(request.url);

export const mounted = defineModule({
  options: { greeting: { type: 'str', default: 'Hello' } },
  mounts: {
    '/plain': { listener: () => app, readPerm: 'admin', maxBodyBytes: 1024 },
    '/user': { listener: async (mgr) => (request, response) => response.end(`${mgr.options.greeting} ${request.user.caller}`) },
    '/fetch': { fetch: () => handler, openapi: '/openapi.json' },
    '/env': { fetch: () => (_request, env) => Response.json([env.keyKind, env.basePath, env.mgr.options.greeting.length]) },
    // @ts-expect-error The listener is not a factory.
    '/listener-itself': { listener: app },
    // @ts-expect-error The handler is not a factory.
    '/handler-itself': { fetch: handler },
    // @ts-expect-error A mount has one kind.
    '/both': { listener: () => app, fetch: () => handler },
  },
});

export class Mounted extends MgrModule {
  static override mounts = { '/app': { listener: 'createApp' } };

  createApp() {
    return app;
  }
}
