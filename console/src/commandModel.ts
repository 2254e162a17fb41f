// Commands as the REST API describes them.
interface Schema { type: string; format?: string; enum?: string[]; minimum?: number; maximum?: number; items?: Schema }
export interface Argument { name: string; type: string; required: boolean; schema: Schema; description?: string; example?: string }
export interface Command {
  prefix: string; help: string; perm: string; shell_only?: boolean; needs_full_key: boolean; arguments: Argument[]
}
