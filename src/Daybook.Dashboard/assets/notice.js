// Says above every page that its tenant is deleted or suspended, so that an empty list is not misread.
import { fetchJson, text, when } from './dom.js';

/** A listing asks every partition. Asking for one name would be worse: a misspelled one is searched in all records. */
const Interval = 30_000;

const notices = {
  Deleted: since => `was deleted on ${since}. Its data is gone, and its name cannot be used again.`,
  Deleting: since => `is being deleted, since ${since}. Its data may be incomplete.`,
  Suspended: since => `was suspended on ${since}. It accepts no commands.`,
  Suspending: since => `is being suspended, since ${since}.`,
};

const node = document.getElementById('notice');
let tenants = [], failure = '', dueAt = -Infinity, shown = '';

/** Lists the tenants, and brings the notice up to date. */
export async function listTenants() {
  dueAt = Infinity;
  try {
    [tenants, failure] = [await fetchJson('api/tenants'), ''];
    return tenants;
  } catch (error) {
    failure = error.message;
    throw error;
  } finally {
    dueAt = performance.now() + Interval;
    draw();
  }
}

/** Shows the notice for a tenant, or none without a name. */
export function showNotice(name) {
  shown = name;
  draw();
  if (name && performance.now() >= dueAt) listTenants().catch(() => {}); // the notice shows the failure
}

function draw() {
  const { state, since } = tenants.find(tenant => tenant.name === shown) ?? {};
  text(node, notices[state] ? `Tenant ${shown} ${notices[state](when(since))}`
    : shown && failure ? `The state of tenant ${shown} could not be read: ${failure}` : '');
  node.hidden = !node.textContent;
}
