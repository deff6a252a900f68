// The tenant that the pages are limited to. It is in the address, so that it survives a reload and can be shared.

const Mark = '@tenant:';

/** Its name; empty for the whole book. */
export const tenant = new URLSearchParams(location.search).get('tenant') ?? '';

/** What a query string gets to ask for the tenant. */
export const tenantQuery = tenant ? `&tenant=${encodeURIComponent(tenant)}` : '';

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

/** The name by which the tenant knows a stream. */
export function plainName(stream) {
  const [category, key] = split(stream);
  return tenant && isShown(stream) ? category + key.slice(prefix.length) : stream;
}

/** Makes a field choose the tenant. The page is loaded again, so nothing of the former one is left. */
export function chooseTenantWith(input) {
  input.value = tenant;
  input.addEventListener('change', () => {
    const address = new URL(location.href), name = input.value.trim();
    if (name === tenant || !input.reportValidity()) return;
    if (name) address.searchParams.set('tenant', name);
    else address.searchParams.delete('tenant');
    address.hash = address.hash.replace(/^(#\/(streams|commands))\/.*/, '$1');
    location.assign(address);
  });
}
