/**
 * Registers the subscription that takes the place of an ended one, while no tab can do that.
 *
 * @param {ServiceWorkerRegistration} worker
 * @param {{oldSubscription?: PushSubscription, newSubscription?: PushSubscription}} change
 */
export async function registerSuccessor({ scope, pushManager }, change) {
  const reader = await (await caches.match("reader", { cacheName: `notices ${scope}` }))?.json();
  const options = change.oldSubscription?.options;
  if (!reader?.device) return;
  const successor = change.newSubscription ?? (options && (await pushManager.subscribe(options)));
  if (!successor) return;
  const { token } = await (await call("POST", "v1/sessions/refresh", {})).json();
  // All ports of a host share cookies, so the token can be another user's.
  const { user } = await (await call("GET", "v1/users/me", undefined, token)).json();
  const body = { provider: "webpush", token: JSON.stringify(successor) };
  if (user === reader.user) await call("PUT", `v1/devices/${reader.device}/push`, body, token);
}

/** @type {(method: string, path: string, body?: object, token?: string) => Promise<Response>} */
async function call(method, path, body, token) {
  const headers = new Headers({ "Content-Type": "application/json" });
  if (token) headers.set("Authorization", `Bearer ${token}`);
  const response = await fetch(path, { method, headers, body: JSON.stringify(body) });
  if (!response.ok) throw new Error(`${method} ${path}: status ${response.status}`);
  return response;
}
