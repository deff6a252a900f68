import { el, fetchJson, text } from './dom.js';
import { commandLink, defaultTenant, lookupForm } from './lookup.js';

export const isId = value => /^[0-9a-f]{8}(-?[0-9a-f]{4}){3}-?[0-9a-f]{12}$/i.test(value);

const NotFound = 'No command with this key was found. A text key belongs to its sender: enter the user and the tenant of the request, if it had them. '
  + 'The command may also be older than the command retention, or have failed before it was decided.';

/** Finds a command by its id or idempotency key. An id without a tenant opens its page at once. */
export function keyForm(id, user = '', tenantName = defaultTenant()) {
  const form = lookupForm('keys', [['Command id or idempotency key', 'Command id or idempotency key'], ['User', 'User'], ['Tenant', 'Tenant']], [id, user, tenantName]);
  const [key, , tenant] = form.elements;
  key.addEventListener('input', () => {
    if (isId(key.value.trim()) && !tenant.value) location.hash = `#/commands/${key.value.trim()}`;
  });
  return form;
}

/** Goes on to the command of an idempotency key. */
export function keys(main, [key = '', user = '', tenant = defaultTenant()]) {
  const note = el('p.lead', { role: 'status' }), list = el('ul');
  main.replaceChildren(el('h1', null, 'Commands'), keyForm(key, user, tenant), note, list);
  if (key) find();
  return null;

  async function find() {
    text(note, 'Searching…');
    try {
      const { commands } = await fetchJson(`api/keys?${new URLSearchParams({ key, user, tenant })}`);
      if (!note.isConnected) return;
      if (commands.length === 1) return location.replace(`#/commands/${commands[0]}`);
      text(note, commands.length ? 'Several commands have this key.' : NotFound);
      list.replaceChildren(...commands.map(command => el('li', null, commandLink({ command }))));
    } catch (error) {
      text(note, error.message);
    }
  }
}
