import { deadlineSignal, throwIfAborted } from "./aborting.js";
import { ChunkSize } from "./chunks.js";
import { RookeryError } from "./errors.js";
import { checkPlainText } from "./http.js";
import { measurePicture } from "./formats.js";
import { prepareFile, refuseUnreadable } from "./pictures.js";
import { StoredPictures } from "./stored-pictures.js";
import { pause } from "./timing.js";

const TRANSFER_MILLISECONDS = 180_000;
/** Failures without progress. Those without a session do not count. */
const FAILURES_MAXIMUM = 8;

/** `client.attachments`: uploads and downloads. They continue after an interruption. */
export class Attachments {
  #context;
  #account;
  #pictures;

  constructor(context, account) {
    this.#context = context;
    this.#account = account;
    this.#pictures = new StoredPictures(context);
  }

  /** Whether the id is one of the cluster's. Others belong to the app. */
  isStored(id) {
    return /^a-[0-9a-f]{16}$/.test(id);
  }

  /** Removes the metadata of a picture or a video, or throws. A picture is also scaled. */
  prepare(file) {
    return prepareFile(file);
  }

  /** Resolves to the `{width, height}` that a picture's header states, or to `undefined`. */
  measure(blob) {
    return measurePicture(blob);
  }

  /**
   * Resolves to `{id, name, type, size}`. `onProgress` gets the number of stored bytes. `onBegin`
   * gets the id, with which a later call can continue the upload.
   */
  async upload(file, { name = file.name, id, signal, onBegin, onProgress } = {}) {
    const { type, size } = file;
    name = name?.replace(/\p{Cc}/gu, " ") || "file";
    while (new Blob([name]).size > 255) name = name.replace(/./su, "");
    const { server } = this.#context;
    throwIfAborted(signal);
    const isBegun = Boolean(id);
    if (isBegun && !this.isStored(id)) throw new RookeryError({ code: "not_found", retry: "no" });
    id ||= (await server.call("POST", "/v1/attachments", { name, type, size })).attachment;
    await onBegin?.(id);
    const chunkSize = new ChunkSize();
    let offset = 0;
    const put = async (body) => {
      const response = await this.#fetch(`${id}?offset=${offset}`, { method: "PUT", body, signal });
      ({ offset } = await response.json());
      onProgress?.(offset);
    };
    await this.#repeat(signal, () => offset, async (isRepeat) => {
      if (isRepeat || isBegun) await put();
      while (offset < size) {
        const chunk = await readChunk(file, offset, chunkSize.bytes);
        const start = performance.now();
        await put(chunk).catch((failure) => {
          chunkSize.failed(chunk.byteLength ?? chunk.size);
          throw failure;
        });
        chunkSize.succeeded(performance.now() - start);
      }
    });
    return { id, name, type, size };
  }

  /** The fields for `client.send` that attach these uploads. */
  fields(uploads) {
    if (uploads.length === 0) return {};
    const files = uploads.map(({ id, ...file }) => file);
    return { attachments: uploads.map(({ id }) => id), data: { files } };
  }

  /**
   * Resolves to a `Blob` with the type that the server gives it, from `offset` to the end.
   *
   * @param {string} id
   * @param {{signal?: AbortSignal, bytesMaximum?: number, offset?: number, expires?: number}}
   *     [options] With the `expires` of its message, a picture is not stored on the device.
   */
  async download(id, { signal, bytesMaximum, offset = 0, expires } = {}) {
    if (!this.isStored(id)) throw new RookeryError({ code: "not_found", retry: "no" });
    const stored = await this.#pictures.get(id, offset);
    throwIfAborted(signal);
    if (stored && !(stored.size > bytesMaximum)) return stored;
    const parts = [];
    let [size, type, start] = [0, "", offset];
    await this.#repeat(signal, () => size, async () => {
      const headers = start + size > 0 ? { Range: `bytes=${start + size}-` } : {};
      const cache = expires ? "no-store" : undefined;
      const response = await this.#fetch(id, { headers, signal, cache });
      const reader = response.body?.getReader?.();
      if (response.status !== 206) start = size = parts.length = 0;
      if (size + Number(response.headers.get("Content-Length")) > bytesMaximum) {
        await reader?.cancel();
        throw new RookeryError({ code: "too_large", retry: "no" });
      }
      type = response.headers.get("Content-Type");
      if (!reader) {
        // Without streams, an interrupted download starts again.
        parts.push(await response.blob());
        size += parts.at(-1).size;
        return;
      }
      for (let part; (part = (await reader.read()).value); size += part.length) parts.push(part);
    });
    const blob = new Blob(parts).slice(offset - start, size, type ?? "");
    if (!expires) this.#pictures.add(id, offset, blob);
    return blob;
  }

  /** Resolves to a page of the user's uploads: `{attachments, bytes, cursor, done}`. */
  async list(cursor) {
    const query = cursor ? `?cursor=${encodeURIComponent(cursor)}` : "";
    return { attachments: [], bytes: 0, ...(await this.#call("GET", query)) };
  }

  /** Deletes an own upload, also for the messages that have it. */
  async delete(id) {
    await this.#call("DELETE", `/${encodeURIComponent(id)}`);
    await this.#pictures.delete(id);
  }

  #call(method, path) {
    return this.#context.server.call(method, `/v1/attachments${path}`);
  }

  async #repeat(signal, position, transfer) {
    const { link } = this.#context;
    const { endpoints } = this.#account;
    let failures = [];
    for (let isRepeat = false; ; isRepeat = true) {
      const [before, url] = [position(), endpoints.all[0]];
      try {
        throwIfAborted(signal);
        return await transfer(isRepeat);
      } catch (failure) {
        throwIfAborted(signal);
        const error = failure.retry ? failure : RookeryError.offline(failure.message);
        failures = position() > before || !link.isOnline ? [] : [...failures, error];
        if (!error.isTemporary || link.isStopped) throw error;
        // The outbox gives up on `overloaded`. So throw that code only if every attempt got it.
        if (failures.length === FAILURES_MAXIMUM) {
          throw failures.findLast(({ code }) => code !== "overloaded") ?? error;
        }
        if (error.code !== "rate_limited") endpoints.avoid(url);
        await pause(error.after_ms ?? (link.isOnline ? 100 * 2 ** failures.length : 1000));
      }
    }
  }

  async #fetch(path, options, mayRefresh = true) {
    const { endpoints, token } = this.#account;
    const ends = [options.signal, this.#context.link.signal].filter(Boolean);
    const [node] = endpoints.all;
    // A browser's preflight provokes the refusal by itself, without the token.
    if (!globalThis.location) await checkPlainText(node);
    const response = await fetch(`${node}/v1/attachments/${path}`, {
      ...options,
      headers: { ...options.headers, Authorization: `Bearer ${token}` },
      signal: deadlineSignal(TRANSFER_MILLISECONDS, ends),
    });
    if (response.ok) return response;
    if (response.status === 416) throw new RookeryError({ code: "not_found", retry: "no" });
    // The error pages of proxies are not JSON, and count as a lost connection.
    const error = new RookeryError(await response.json());
    if (response.status !== 401 || !mayRefresh) throw error;
    if (token === this.#account.token) await this.#account.refresh();
    return this.#fetch(path, options, false);
  }
}

/** `fetch` would report a file that has changed as a lost connection. */
function readChunk(file, offset, bytes) {
  const chunk = file.slice(offset, offset + bytes);
  return chunk.arrayBuffer?.().catch(refuseUnreadable) ?? chunk;
}
