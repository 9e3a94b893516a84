// The types of client.js. A test compares the members here with those of a running client.
/// <reference lib="es2018" />
import type * as P from "./protocol.js";

export type {
  App, Change, ChatID, ChatRow, Choices, Device, EditableFields, Entry, EntryReference, Frame,
  GroupEntry, GroupSettings, HomeNode, ImportedEntry, MembersChanged, Message, MessageFields,
  Method, NewGroup, NewUser, OwnFields, PageRange, PersonalSettings, Profile, ProfileFields,
  Reaction, Role, SendFields, StoredFile, UserID, Welcome, Written,
} from "./protocol.js";

export interface Options {
  /** The address of any node, or of several. Default: the node that served the library. */
  url?: string | URL | readonly (string | URL)[];
  /** Keeps the refresh token in a cookie. Only for pages with the origin of the first `url`. */
  cookie?: boolean;
  /** Continues with that cookie if the database has no log-in. */
  resume?: boolean;
  /** Names the browser's database, which holds one user. `null` keeps everything in memory. */
  storage?: string | null;
  /** Appears in the list of devices. */
  app?: P.App;
}

export type Registration = boolean | { display_name?: string; email?: string };

export type Credentials =
  | { name: string; password: string; register?: Registration; assertion?: never; key?: never }
  | { assertion: string | (() => string | Promise<string>); name?: never; key?: never }
  | { key: string; name?: never; assertion?: never };

/** Logs in. The connection follows in the background. */
export function connect(options: Options & Credentials): Promise<Client>;
/** Continues the stored log-in, or resolves to `null` if there is none. */
export function connect(options?: Options): Promise<Client | null>;

export interface LogInProvider {
  name: string;
  title: string;
  client_id: string;
  scope: string;
  authorization_endpoint: string;
  token_endpoint: string;
}

/** The calls for a user who is not logged in. */
export class LogIns {
  constructor(url: string);
  ways(): Promise<{ registration: boolean; password_reset: boolean; providers: LogInProvider[] }>;
  requestReset(name: string): Promise<void>;
  reset(fields: { name: string; code: string; password: string }): Promise<void>;
}

export interface Refusal {
  /** A code of the protocol, or "offline", "unsent" or "unreadable". */
  code: string;
  retry: string;
  message?: string;
  field?: string;
  after_ms?: number;
}

export class RookeryError extends Error {
  constructor(refusal: Refusal);
  code: string;
  retry: string;
  field?: string;
  after_ms?: number;
  /** With "version_conflict". */
  version?: number;
  /** With "unsent". */
  unsent?: UnsentMessage[];
  /** Whether the same request may succeed later. */
  readonly isTemporary: boolean;
}

export interface UnsentMessage {
  key: string;
  chat: P.ChatID;
  time: number;
  content: P.SendFields & { text: string };
  client_id?: string;
  /** `file` is the index of the file that was refused. */
  error?: Refusal & { file?: number };
  heldUntil?: number;
  /** How far the files of `sendFiles` are uploaded, from 0 to 1. */
  progress?: number;
}

export interface EventValues {
  status: boolean;
  /** Only what arrives live. A bot reads `client.inbox` instead. */
  message: P.Message;
  change: P.Change;
  chats: undefined;
  removed: P.ChatID;
  properties: P.ChatID;
  outbox: P.ChatID;
  sent: UnsentMessage & { seq: number };
  draft: P.ChatID;
  people: undefined;
  contacts: undefined;
  presence: undefined;
  typing: P.ChatID;
  receipts: P.ChatID;
  features: undefined;
  frame: P.Frame;
  reset: undefined;
  error: Error;
  logout: "logout" | "revoked" | "disabled" | "erased";
}

export type Feature =
  | "edit" | "delete" | "react" | "pin" | "groups" | "invites" | "reports" | "requests" | "bans"
  | "uploads" | "directory";

/** One user's view of a cluster. Failed requests throw a `RookeryError`. */
export interface Client {
  readonly user: P.UserID;
  readonly isOnline: boolean;
  readonly session: P.Welcome | null;
  /** The cluster's time; offline, the device's. */
  readonly time: number;
  readonly account: Account;
  readonly attachments: Attachments;
  readonly backEnd: BackEnd;
  readonly chats: Chats;
  readonly contacts: Contacts;
  readonly data: Data;
  readonly drafts: Drafts;
  readonly front: Front;
  readonly groups: Groups;
  readonly inbox: Inbox;
  readonly messages: Messages;
  readonly outbox: Outbox;
  readonly people: People;
  readonly presence: Presence;
  readonly properties: Properties;
  readonly push: Push;
  readonly receipts: Receipts;
  readonly typing: Typing;
  /** `false` once the node of this session has refused the feature. */
  supports(feature: Feature): boolean;
  /** Returns a function that removes the listener. */
  on<Name extends keyof EventValues>(
    name: Name, listener: (value: EventValues[Name]) => void,
  ): () => void;
  /** Resolves once the message is queued. */
  send(chat: P.ChatID, text: string, fields?: P.SendFields): Promise<UnsentMessage>;
  /** Like `send`, with up to 16 files. The outbox prepares each `Blob`, and uploads the files. */
  sendFiles(
    chat: P.ChatID, text: string, files: (Blob | PreparedFile | Upload)[], fields?: P.SendFields,
  ): Promise<UnsentMessage>;
  /** Resolves once the cluster has stored the message, and throws its refusal. */
  sendConfirmed(chat: P.ChatID, text: string, fields?: P.SendFields): Promise<P.EntryReference>;
  /** Like `sendConfirmed`, but a repeat for this message and `part` (0 to 4095) adds nothing. */
  answerOnce(
    message: P.Entry, text: string, fields?: P.SendFields & { part?: number },
  ): Promise<P.EntryReference>;
  /** Opens the chat at its newest entries, or around `seq`. Close the timeline after use. */
  open(chat: P.ChatID, seq?: number): Timeline;
  search(
    words: string, options?: { chat?: P.ChatID; cursor?: string },
  ): Promise<{ entries: P.Message[]; cursor?: string; done?: boolean }>;
  report(
    report: (P.EntryReference | { user: P.UserID }) & { reason: string; text?: string },
  ): Promise<string>;
  signal(chat: P.ChatID, name: string, data: unknown, to?: P.UserID[]): void;
  /** Makes a call of the HTTP API over the connection. */
  call<Answer = unknown>(method: P.Method, path: string, body?: object): Promise<Answer>;
  /** Removes this device and its local data. */
  logOut(options?: { locally?: boolean }): Promise<void>;
  deleteAccount(password?: string): Promise<void>;
  /** Sends what waits, then disconnects. Throws "unsent" if a message would be lost. */
  close(options?: { timeoutMilliseconds?: number }): Promise<void>;
}

/** For each chat, the `position` of the last message that was handled. */
export type Positions = Record<P.ChatID, string>;
export type InboxMessage = P.Message & { text: string; position: string };

export interface Inbox {
  /** Yields each message of others once, in its chat's order, until the client closes. */
  read(
    positions?: Positions, options?: { signal?: AbortSignal },
  ): AsyncGenerator<InboxMessage, void, undefined>;
  /** The positions from which only future messages come. */
  heads(): Promise<Positions>;
}

export interface Account {
  fetch(): Promise<P.Profile & P.OwnFields & Partial<P.Choices>>;
  /** Also removes all other devices. */
  changePassword(passwords: { old: string; new: string }): Promise<void>;
  devices(): Promise<P.Device[]>;
  removeDevice(device: string): Promise<void>;
  homeNode(): Promise<P.HomeNode>;
}

export interface Data {
  list(): Promise<{ key: string; version: number }[]>;
  get<Value = unknown>(key: string): Promise<{ value: Value; version: number } | undefined>;
  /** Resolves to the new version. With `version`, it replaces only that one; 0 means none. */
  set(key: string, value: unknown, options?: { version?: number }): Promise<number>;
  delete(key: string): Promise<void>;
}

/** Calls with the rights of a server key. */
export interface BackEnd {
  createUser(user: P.NewUser): Promise<P.UserID>;
  findUser(external: string): Promise<P.Profile | undefined>;
  import(
    chat: P.ChatID, entries: P.ImportedEntry[], options?: { dry_run?: boolean },
  ): Promise<{ entries: { source: string; seq?: number; error?: unknown }[]; head: number }>;
  call<Answer = unknown>(
    method: P.Method, path: string, body?: object, options?: { onBehalfOf?: P.UserID },
  ): Promise<Answer>;
}

export interface Upload {
  id: string;
  name: string;
  type: string;
  size: number;
}

/** The bytes to upload, and their description for `data.files`. */
export interface PreparedFile {
  blob: Blob;
  name: string;
  type: string;
  width?: number;
  height?: number;
  /** Where the picture ends in `blob`, and its thumbnail begins. */
  thumbnail_offset?: number;
  /** Marks a voice note. */
  duration_ms?: number;
}

export interface Attachments {
  isStored(id: string): boolean;
  /** Removes a picture's metadata. In a browser, it also scales it and adds a thumbnail. */
  prepare(file: Blob): Promise<PreparedFile>;
  /** Reads a picture's size from its header, without decoding it. */
  measure(blob: Blob): Promise<{ width: number; height: number } | undefined>;
  upload(
    file: Blob,
    options?: {
      name?: string;
      /** Continues the upload whose id `onBegin` has reported. */
      id?: string;
      signal?: AbortSignal;
      onBegin?: (id: string) => unknown;
      onProgress?: (bytes: number) => void;
    },
  ): Promise<Upload>;
  /** The fields for `send` that attach these uploads. */
  fields<Described extends Upload>(uploads: Described[]): P.EditableFields;
  download(
    id: string, options?: { signal?: AbortSignal; bytesMaximum?: number; offset?: number },
  ): Promise<Blob>;
  list(
    cursor?: string,
  ): Promise<{ attachments: P.StoredFile[]; bytes: number; cursor?: string; done?: boolean }>;
  delete(id: string): Promise<void>;
}

export interface Chats {
  readonly isLoaded: boolean;
  readonly count: number;
  readonly unreadTotal: number;
  /** The pinned chats first, then the most recent. */
  list(): readonly P.ChatRow[];
  get(chat: P.ChatID): P.ChatRow | undefined;
  newestMessage(chat: P.ChatID): P.Message | undefined;
  hasRequestFrom(user: P.UserID): boolean;
  time(chat: P.ChatID): number | undefined;
  isMuted(chat: P.ChatID): boolean;
  shouldNotify(message: P.Message): boolean;
  markRead(chat: P.ChatID, seq: number): void;
  openDirect(user: P.UserID): Promise<P.ChatID>;
  createGroup(group: P.NewGroup): Promise<P.ChatID>;
  askAgain(chat: P.ChatID): Promise<void>;
  accept(chat: P.ChatID): Promise<void>;
  decline(chat: P.ChatID): Promise<void>;
  declineAll(user: P.UserID): Promise<void>;
  changeSettings(chat: P.ChatID, settings: P.PersonalSettings): Promise<void>;
  members(chat: P.ChatID): Promise<{ user: P.UserID; role?: P.Role; silenced_until?: number }[]>;
  setMember(chat: P.ChatID, user: P.UserID, role?: P.Role): Promise<P.MembersChanged>;
  removeMember(chat: P.ChatID, user: P.UserID): Promise<P.MembersChanged>;
  refresh(chat: P.ChatID): Promise<void>;
}

export type Relation = "friend" | "incoming" | "outgoing" | "blocked";

export interface Contacts {
  relation(user: P.UserID): Relation | undefined;
  list(relation: Relation): P.UserID[];
  befriend(user: P.UserID): Promise<void>;
  accept(user: P.UserID): Promise<void>;
  decline(user: P.UserID): Promise<void>;
  remove(user: P.UserID): Promise<void>;
  block(user: P.UserID): Promise<void>;
  unblock(user: P.UserID): Promise<void>;
}

export interface Drafts {
  get(chat: P.ChatID): string;
  set(chat: P.ChatID, text: string): void;
}

export interface Front {
  readonly isInAnotherTab: boolean;
  set(isInFront: boolean): void;
}

export interface Groups {
  change(chat: P.ChatID, changes: P.GroupSettings & { title?: string }): Promise<{ seq: number }>;
  silence(chat: P.ChatID, user: P.UserID, until: number): Promise<P.MembersChanged>;
  ban(chat: P.ChatID, user: P.UserID): Promise<P.MembersChanged>;
  bans(chat: P.ChatID): Promise<{ user: P.UserID; time: number }[]>;
  liftBan(chat: P.ChatID, user: P.UserID): Promise<unknown>;
  invites(chat: P.ChatID): Promise<{ invite: string; uses?: number; expires?: number }[]>;
  createInvite(chat: P.ChatID, limits?: { uses?: number; expires?: number }): Promise<string>;
  revokeInvite(invite: string): Promise<unknown>;
  previewInvite(
    invite: string,
  ): Promise<{ chat: P.ChatID; title?: string; avatar?: string; members_count: number }>;
  join(invite: string): Promise<P.ChatID>;
}

export interface Messages {
  list(chat: P.ChatID, range?: P.PageRange): Promise<P.Message[]>;
  edit(
    message: P.EntryReference, text: string, data?: unknown, fields?: P.EditableFields,
  ): Promise<P.Written>;
  delete(message: P.EntryReference): Promise<P.Written>;
  react(message: P.EntryReference, emoji: string, on?: boolean): Promise<P.Written>;
  removeReaction(message: P.EntryReference, emoji: string, user: P.UserID): Promise<P.Written>;
  reaction(message: P.Message, emoji: string): P.Reaction | undefined;
  pin(message: P.EntryReference, on?: boolean): Promise<P.Written>;
}

export interface Outbox {
  list(chat?: P.ChatID): UnsentMessage[];
  file(message: UnsentMessage, index: number): Promise<PreparedFile>;
  retry(message: UnsentMessage): Promise<void>;
  discard(message: UnsentMessage): Promise<void>;
}

export interface People {
  /** Fetches a missing or old profile, and then emits `people`. */
  get(user: P.UserID): P.Profile | undefined;
  name(user: P.UserID): string;
  list(): P.Profile[];
  fetch(user: P.UserID): Promise<P.Profile>;
  find(name: string): Promise<P.Profile | undefined>;
  search(words: string): Promise<P.Profile[]>;
  choices(): Promise<P.Choices>;
  choose(changes: Partial<P.Choices>): Promise<void>;
  outdate(users: P.UserID[]): void;
  changeOwn(changes: P.OwnFields): Promise<void>;
}

export interface Presence {
  isOnline(user: P.UserID): boolean;
  lastSeen(user: P.UserID): number | undefined;
}

export type ChatProperties = Required<Omit<P.GroupSettings, "avatar">> & { pins: number[] };

export interface Properties {
  get(chat: P.ChatID): ChatProperties;
  fetch(chat: P.ChatID): Promise<ChatProperties>;
}

export interface Push {
  services(): Promise<{ providers: string[]; webpush_key?: string }>;
  register(provider: string, token: string): Promise<void>;
  unregister(): Promise<void>;
  isRegistered(): Promise<boolean>;
}

export interface Receipts {
  state(message: P.EntryReference): "sent" | "delivered" | "read";
  fetch(chat: P.ChatID): Promise<{ user: P.UserID; delivered?: number; read?: number }[]>;
}

export interface Typing {
  users(chat: P.ChatID): P.UserID[];
  start(chat: P.ChatID): void;
  stop(chat: P.ChatID): void;
}

/** A window of up to 150 consecutive entries. Its loads report a failure in `error`. */
export interface Timeline {
  readonly chat: P.ChatID;
  readonly entries: P.Entry[];
  readonly unsent: UnsentMessage[];
  readonly hasOlder: boolean;
  readonly hasNewer: boolean;
  readonly isLoaded: boolean;
  readonly error: Error | null;
  isFollowing: boolean;
  onChange(listener: () => void): () => void;
  jump(seq?: number): Promise<void>;
  loadOlder(): Promise<void>;
  loadNewer(): Promise<void>;
  entry(seq: number): Promise<P.Entry | undefined>;
  peek(seq: number): P.Entry | undefined;
  /** The `seq` of the first message after `after` that mentions the user. */
  nextMention(after: number): Promise<number | undefined>;
  close(): void;
}
