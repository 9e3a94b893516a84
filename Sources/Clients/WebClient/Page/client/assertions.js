/**
 * Resolves to an assertion, and to a name that tells its user from others in the local store.
 *
 * @param {string | (() => string | Promise<string>)} source
 */
export async function fetchAssertion(source) {
  const assertion = typeof source === "function" ? await source() : source;
  try {
    const claims = atob(assertion.split(".")[1].replaceAll("-", "+").replaceAll("_", "/"));
    const { iss, sub } = JSON.parse(claims);
    return { assertion, subject: JSON.stringify([iss, sub]) };
  } catch (cause) {
    throw new TypeError("the assertion is no JSON Web Token", { cause });
  }
}
