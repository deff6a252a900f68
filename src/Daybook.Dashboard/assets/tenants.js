import { ask, possibleActions } from './actions.js';
import { each, el, plural, text, when } from './dom.js';
import { listTenants } from './notice.js';
import { forceChoice } from './removals.js';
import { tenant as chosen } from './tenant.js';

/** A listing asks every partition, so it is repeated less often while nothing is in progress. */
const interval = 10_000;

const askToSuspend = (tenant, refresh) => ask({
  name: 'suspend-tenant', button: 'Suspend', title: `Suspend ${tenant}?`, refresh, body: () => ({ tenant }),
  about: 'Its commands are refused and its timers wait until it is resumed. Its data can still be read, and reactions finish their work.',
});

const askToResume = (tenant, refresh) => ask({
  name: 'resume-tenant', button: 'Resume', title: `Resume ${tenant}?`, refresh, body: () => ({ tenant }),
  about: 'It accepts commands again, and its overdue timers fire.',
});

function askToDelete(tenant, refresh) {
  const typed = el('input', { 'aria-label': 'Name of the tenant', placeholder: 'Type its name to confirm', autocomplete: 'off', autocapitalize: 'off' });
  const { force, label } = forceChoice();
  ask({
    name: 'delete-tenant', isDanger: true, button: 'Delete', title: `Delete ${tenant}?`, choice: el('div', null, el('p', null, typed), label), refresh,
    about: 'All its events, documents, timers, dead letters and keys are permanently deleted, and its name can never be used again.',
    body() {
      if (typed.value !== tenant) throw new Error(`Type ${tenant} to confirm. Nothing was deleted.`);
      return { tenant, force: force.checked };
    },
  });
}

const progressOf = ({ state, since, step, percent }) => step ? `${state}: ${step}, ${percent} %` : since ? `${state} since ${when(since)}` : state;

function tenantItem(tenant, actions, reload) {
  const { name, state, error } = tenant;
  const button = (kind, label, asks) => el(kind, { type: 'button', click: () => asks(name, reload) }, label);
  return el('li', { 'aria-label': name },
    el('b', null, `${name} `), el('span.soft', null, progressOf(tenant)),
    error ? el('p.why', { title: error }, error) : null,
    actions.has('delete-tenant') && !state.startsWith('Delet') ? el('div.acts', null,
      state === 'Active' ? button('button', 'Suspend', askToSuspend) : button('button', 'Resume', askToResume),
      button('button.danger', 'Delete', askToDelete)) : null);
}

/** The tenants of the book, and the progress of suspensions and deletions. */
export function tenants(main) {
  const lead = el('p.lead', { role: 'status' }), list = el('ul.troubles.tenants', { 'aria-label': 'Tenants', hidden: true });
  let dueAt = -Infinity;
  main.replaceChildren(el('h1', null, 'Tenants'), lead, list);
  return () => performance.now() < dueAt ? null : reload();

  async function reload() {
    const [actions, all] = await Promise.all([possibleActions(), listTenants()]);
    dueAt = all.some(tenant => tenant.step) ? -Infinity : performance.now() + interval;
    text(lead, chosen ? `Only tenant ${chosen} is listed. Clear the tenant at the top to see all.` : all.length ? `${plural(all.length, 'tenant')}.` : 'No tenant has data in this book.');
    each(list, all, tenant => JSON.stringify(tenant), tenant => tenantItem(tenant, actions, reload));
    list.hidden = all.length === 0;
  }
}
