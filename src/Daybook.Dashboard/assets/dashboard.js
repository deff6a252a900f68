import { asOf } from './asof.js';
import { commands } from './commands.js';
import { documents } from './documents.js';
import { ago, fetchJson, SignedOut, text } from './dom.js';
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
import { removals, watchRemovals } from './watch.js';

const [main, live, coverage, access, signIn] = ['main', 'live', 'coverage', 'access', 'sign-in'].map(id => document.getElementById(id));
export const pages = {
  '': overview, partitions: partition, streams, 'as-of': asOf, documents, commands, keys, rejections, timeline, timers, tenants, jobs, memory, 'dead-letters': letters,
};

/** These cover the whole book whatever tenant is chosen. */
const ofWholeBook = new Set([overview, partition, jobs, memory]);

/** All but these, which read everything again and again, are built anew after a removal. */
const polled = new Set([...ofWholeBook, tenants]);

let page = null, refresh = null, timer = 0, pageTenant = '';

/** A part that is not validly encoded, as with a stray %, is taken as it is. */
function decoded(part) {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

function show() {
  const [name = '', ...rest] = location.hash.replace(/^#\/?/, '').split('/').map(decoded);
  page = Object.hasOwn(pages, name) ? pages[name] : overview;
  main.classList.add('loading');
  refresh = page(main, rest);
  pageTenant = tenant || tenantIn(rest.join(' ')) || main.querySelector('input[aria-label=Tenant]')?.value || '';
  coverage.hidden = !tenant || !ofWholeBook.has(page);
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
  const shown = refresh, isWatched = !polled.has(page);
  showNotice(pageTenant);
  if (isWatched) watchRemovals();
  let failure = null;
  try {
    await shown?.();
  } catch (error) {
    failure = error;
  }
  if (shown !== refresh) return;
  if (!failure) main.classList.remove('loading');
  showStatus(failure ?? (isWatched ? removals.error : null), isWatched && removals.isRunning);
  clearTimeout(timer);
  timer = setTimeout(look, 1000);
}

function showStatus(error, isRemoving) {
  const isSignedOut = error instanceof SignedOut, isBack = main.hidden && !isSignedOut;
  live.className = error ? 'live off' : isRemoving ? 'live' : 'live on';
  text(live, isSignedOut ? 'signed out' : error instanceof TypeError ? 'no response' : error?.message ?? (isRemoving ? 'removal in progress' : 'live'));
  main.hidden = isSignedOut;
  signIn.hidden = !isSignedOut;
  if (isBack) show();
}

addEventListener('hashchange', () => {
  for (const dialog of document.querySelectorAll('dialog')) dialog.close();
  show();
  main.focus({ preventScroll: true });
  scrollTo(0, 0);
});
addEventListener('daybook-removal', () => polled.has(page) || show());
document.addEventListener('visibilitychange', look);
document.querySelector('.skip').addEventListener('click', event => {
  event.preventDefault(); // its address is no page
  main.focus();
});
signIn.querySelector('button').addEventListener('click', () => location.reload());
setInterval(() => document.querySelectorAll('time[data-relative]').forEach(node => text(node, ago(node.dateTime))), 1000);
text(coverage, `This page covers all tenants, not only ${tenant}. Its actions work only on ${tenant}’s events until you clear the tenant.`);
fetchJson('api/access').then(({ note = '' }) => text(access, note), () => {}); // the page reports what is wrong
chooseTenantWith(document.getElementById('tenant'));
show();
