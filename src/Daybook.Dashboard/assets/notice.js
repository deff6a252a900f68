// Says above every page that its tenant is unknown, deleted or suspended, so that an empty list is not misread.
import { el, fetchJson, text, when } from './dom.js';
import { addressIn, tenant } from './tenant.js';

/** A listing asks every partition. Asking for one name would be worse: a misspelled one is searched in all records. */
const Interval = 30_000;

/** How many tenants get a link. */
const MaxLinks = 20;

const notices = {
  Deleted: since => `was deleted on ${since}. Its data is gone, and its name cannot be used again.`,
  Deleting: since => `is being deleted, since ${since}. Its data may be incomplete.`,
  Suspended: since => `was suspended on ${since}. It accepts no commands.`,
  Suspending: since => `is being suspended, since ${since}.`,
};

const node = document.getElementById('notice');
let tenants = null, listing = null, failure = '', dueAt = -Infinity, shown = '';

/** Lists the tenants, and brings the notice up to date. With a chosen tenant, the list has no other. */
export const listTenants = () => listing = list();

async function list() {
  dueAt = Infinity;
  try {
    tenants = await fetchJson('api/tenants');
    failure = '';
    return tenants;
  } catch (error) {
    failure = error.message;
    throw error;
  } finally {
    dueAt = performance.now() + Interval;
    draw();
  }
}

/** The notice shows a failure. */
const recentTenants = () => (performance.now() >= dueAt ? listTenants() : listing).catch(() => tenants);

/** A book without tenants' streams may still record a tenant with each command, so there only the chosen one can be unknown. */
const isUnknown = name => Boolean(name && tenants && (tenants.length || name === tenant) && !tenants.some(each => each.name === name));

const unknown = name => `Unknown tenant: the book has no streams of '${name}'. Names are case-sensitive.`;

/** The sentence for a tenant that the book does not have; otherwise null. */
export async function whyUnknown(name) {
  if (name) await recentTenants();
  return isUnknown(name) ? unknown(name) : null;
}

/** For a lookup by key without a tenant: a paragraph with a link for each tenant. An empty text if there is nothing to choose. */
export async function tenantChoice(hash = location.hash) {
  const names = tenant ? [] : (await recentTenants() ?? []).filter(each => each.state !== 'Deleted').map(each => each.name);
  return names.length === 0 ? '' : el('p.choice', null, 'Each tenant has its own keys. To look among them, choose a tenant: ',
    names.slice(0, MaxLinks).flatMap((name, i) => [i ? ', ' : '', el('a', { href: addressIn(name, hash) }, name)]),
    names.length > MaxLinks ? ', or enter another at the top of the page.' : '.');
}

/** Shows the notice for a tenant, or none without a name. */
export function showNotice(name) {
  if (name !== shown && isUnknown(name)) { // it may be newer than the list
    tenants = null;
    dueAt = -Infinity;
  }
  shown = name;
  draw();
  if (name) recentTenants();
}

function draw() {
  const { state, since } = tenants?.find(each => each.name === shown) ?? {};
  text(node, notices[state] ? `Tenant ${shown} ${notices[state](when(since))}`
    : shown && failure ? `The state of tenant ${shown} could not be read: ${failure}`
    : isUnknown(shown) ? unknown(shown) : '');
  node.hidden = !node.textContent;
}
