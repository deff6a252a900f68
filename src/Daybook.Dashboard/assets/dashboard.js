import { asOf } from './asof.js';
import { commands } from './commands.js';
import { documents } from './documents.js';
import { text } from './dom.js';
import { jobs } from './jobs.js';
import { keys } from './keys.js';
import { letters } from './letters.js';
import { memory } from './memory.js';
import { showNotice } from './notice.js';
import { overview } from './overview.js';
import { partition } from './partition.js';
import { rejections } from './rejections.js';
import { streams } from './streams.js';
import { timeline } from './timeline.js';
import { chooseTenantWith, tenant, tenantIn } from './tenant.js';
import { tenants } from './tenants.js';
import { timers } from './timers.js';

const main = document.getElementById('main'), live = document.getElementById('live');
export const pages = {
  '': overview, partitions: partition, streams, 'as-of': asOf, documents, commands, keys, rejections, timeline, timers, tenants, jobs, memory, 'dead-letters': letters,
};
let refresh = null, timer = 0, pageTenant = '';

function show() {
  const [name = '', ...rest] = location.hash.replace(/^#\/?/, '').split('/').map(decodeURIComponent);
  refresh = (pages[name] ?? overview)(main, rest);
  pageTenant = tenantIn(rest.join(' ')) || main.querySelector('input[aria-label=Tenant]')?.value || tenant;
  for (const link of document.querySelectorAll('nav a')) {
    if (link.hash.replace(/^#\/?/, '') === name) link.setAttribute('aria-current', 'page');
    else link.removeAttribute('aria-current');
  }
  look();
}

/** Looks once a second while the page can be seen. */
async function look() {
  clearTimeout(timer);
  if (document.hidden) return;
  showNotice(pageTenant);
  const shown = refresh;
  try {
    await shown?.();
    live.className = 'live on';
    live.textContent = 'live';
  } catch (error) {
    live.className = 'live off';
    text(live, error instanceof TypeError ? 'no response' : error.message);
  }
  if (shown === refresh) timer = setTimeout(look, 1000);
}

addEventListener('hashchange', () => {
  show();
  main.focus({ preventScroll: true });
  scrollTo(0, 0);
});
document.addEventListener('visibilitychange', look);
chooseTenantWith(document.getElementById('tenant'));
show();
