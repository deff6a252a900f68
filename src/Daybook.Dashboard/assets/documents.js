import { el, fetchJson, text, verbatim } from './dom.js';
import { runsTimers } from './engine.js';
import { pathOf } from './lookup.js';
import { tenantChoice } from './notice.js';
import { ofTenant, tenantQuery } from './tenant.js';

// Control characters often separate the parts of a key, but cannot be typed. The field has them as the tool prints them.
const escaped = key => key.replace(/[\x00-\x1f]|\\(?=u00[0-9a-f]{2})/gi, each => `\\u${each.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`);
const unescaped = typed => typed.replace(/\\u(00[01][0-9a-f]|005c)/gi, (_, code) => String.fromCharCode(parseInt(code, 16)));

const field = (label, value, list) => Object.assign(
  el('input', { type: 'search', 'aria-label': label, placeholder: label, list, required: true, spellcheck: 'false', autocomplete: 'off' }), { value });

/** Looks up a document of a read model. Its key is taken as it is typed, because spaces can be part of it. */
export function documents(main, [projection = '', key = '']) {
  const name = field('Projection', projection, 'projections'), typed = field('Key', escaped(key)), names = el('datalist', { id: 'projections' });
  const note = el('p.soft', { role: 'status' }), result = el('pre.state', { tabindex: 0, 'aria-label': 'Document', hidden: true });
  main.replaceChildren(el('h1', null, 'Documents'),
    el('p.lead', null, `A document of a read model${ofTenant}, as the application reads it now. Escape control characters, such as \\u0009 for a tab.`),
    el('form.search.lookup.document', { submit }, name, typed, el('button', { type: 'submit' }, 'Show'), names), note, result);
  fetchJson('api/projections').then(suggest, () => {}); // the lookup reports what is wrong
  if (projection && key) show();
  if (key && !key.startsWith('@tenant:')) tenantChoice().then(choice => note.after(choice));
  return null;

  function suggest(runs) {
    const readModels = runs.filter(run => !run.isReaction && !runsTimers({ name: run.name, kind: 'projection' }));
    names.replaceChildren(...[...new Set(readModels.map(run => run.name))].sort().map(value => el('option', { value })));
  }

  function submit(event) {
    event.preventDefault();
    const before = location.hash;
    location.hash = pathOf('documents', name.value.trim(), unescaped(typed.value));
    if (location.hash === before) dispatchEvent(new HashChangeEvent('hashchange'));
  }

  async function show() {
    text(note, 'Reading…');
    try {
      const found = await fetchJson(`api/document?${new URLSearchParams({ projection, key })}${tenantQuery}`);
      result.hidden = found.document === null;
      result.replaceChildren(verbatim(found.document ?? ''));
      const missing = result.hidden && `${projection} has no document with this key${ofTenant}.`;
      note.className = found.isStale ? 'bad' : 'soft';
      text(note, (found.isStale ? [found.note, missing] : [missing, found.note]).filter(Boolean).join(' '));
    } catch (error) {
      note.className = 'bad';
      text(note, error.message);
    }
  }
}
