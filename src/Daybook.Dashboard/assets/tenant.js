// The tenant that the pages are limited to. It is in the address, so that it survives a reload and can be shared.

const Mark = '@tenant:';

/** Its name; empty for the whole book. */
export const tenant = new URLSearchParams(location.search).get('tenant') ?? '';

/** What a query string gets to ask for the tenant. */
export const tenantQuery = tenant ? `&tenant=${encodeURIComponent(tenant)}` : '';

/** Every request has these headers, and the server refuses or leaves out what is not the tenant's. */
export const tenantHeaders = tenant ? { 'Daybook-Tenant': encodeURIComponent(tenant) } : {};

/** Ends a sentence about a list. */
export const ofTenant = tenant ? ` for tenant ${tenant}` : '';

const prefix = `${Mark}${tenant}/`;

const split = stream => [stream.slice(0, stream.indexOf('/') + 1), stream.slice(stream.indexOf('/') + 1)];

/** Whether the pages show a stream. */
export const isShown = stream => !tenant || (stream.includes('/') && split(stream)[1].startsWith(prefix));

/** The stored name for a name or prefix with the tenant's plain key. */
export function storedName(name) {
  const [category, key] = split(name);
  return tenant && category && !key.startsWith(Mark) ? category + prefix + key : name;
}

const storedKey = /@tenant:([\w.-]+)\/([^\s,'"]*)/g;

/** A text with the keys as the chosen tenant knows them. Other tenants' keys keep their prefix. */
export const withPlainKeys = value => tenant ? value.replace(storedKey, (stored, name, key) => name === tenant ? key : stored) : value;

/** The tenant of the first stored key in a text, if any. */
export const tenantIn = value => [...value.matchAll(storedKey)][0]?.[1];

/** The address of a page with another tenant, or with all if there is no name. */
export function addressIn(name, hash = location.hash) {
  const address = new URL(location.href);
  if (name) address.searchParams.set('tenant', name);
  else address.searchParams.delete('tenant');
  address.hash = hash;
  return address.href;
}

/** A link has a stored name. One of no tenant would be taken for the tenant's plain key, so it leads to all tenants. */
export function linkOf(href) {
  const [, stream] = /^#\/streams\/([^/]+)/.exec(href) ?? [];
  return tenant && stream && !tenantIn(decodeURIComponent(stream)) ? addressIn('', href) : href;
}

/** Makes a field choose the tenant. The page is loaded again without its arguments, so nothing of the former one is left. */
export function chooseTenantWith(input) {
  input.value = tenant;
  addEventListener('pageshow', event => event.persisted && (input.value = tenant)); // after Back, it has the name that was typed
  input.addEventListener('change', () => {
    const name = input.value.trim();
    if (name !== tenant && input.reportValidity()) location.assign(addressIn(name, location.hash.replace(/^(#\/(?!partitions|documents)[^/]+)\/.*/, '$1')));
  });
}
