// The values of the client protocol. Times are milliseconds since 1970. A newer cluster may send
// kinds, values and fields that are not listed here: pass over them.

export type UserID = string;
export type ChatID = string;
export type Role = "member" | "admin" | "owner";
export type Method = "GET" | "POST" | "PUT" | "PATCH" | "DELETE";

export interface App {
  name: string;
  version: string;
}

export interface Frame {
  op: string;
  [field: string]: unknown;
}

export interface Welcome {
  session: string;
  user: UserID;
  device: string;
  node: number;
  time: number;
  version: string;
  others?: string[];
  limits: Record<string, number>;
}

export interface EntryReference {
  chat: ChatID;
  seq: number;
}

export interface EditableFields {
  mentions?: UserID[];
  mention_all?: boolean;
  attachments?: string[];
  data?: unknown;
}

export interface MessageFields extends EditableFields {
  reply_to?: number;
  /** Your own type of content, such as "shop/order". */
  type?: string;
}

export interface SendFields extends MessageFields {
  /** Moves the read position to this `seq`. */
  seen?: number;
}

export interface Reaction {
  emoji: string;
  count: number;
  users: UserID[];
}

interface EntryBase extends EntryReference {
  ord: number;
  time: number;
  from: UserID;
  digest: string;
  client_id?: string;
  body_hash?: string;
}

interface Content {
  /** Absent once the message is deleted. */
  text?: string;
  deleted?: boolean;
  /** The text is only a preview. */
  more?: boolean;
}

export interface Message extends EntryBase, Content, MessageFields {
  kind: "message";
  edited?: number;
  reactions?: Reaction[];
  /** In a timeline, the `seq` up to which all changes are applied. */
  asOf?: number;
}

export type Change = EntryBase & { target: number } & (
  | ({ kind: "edit" } & Content & EditableFields)
  | { kind: "delete" }
  | { kind: "react"; emoji: string; on?: boolean; by?: UserID }
  | { kind: "pin"; on?: boolean }
);

export type GroupEntry = EntryBase & (
  | { kind: "join"; users: UserID[] }
  | { kind: "leave"; users: UserID[]; banned?: boolean }
  | { kind: "role"; users: UserID[]; role: Role; silenced_until?: number }
  | { kind: "title"; title?: string }
  | { kind: "settings"; settings: GroupSettings }
);

export type Entry = Message | Change | GroupEntry;

export interface PageRange {
  after?: number;
  before?: number;
  at?: number;
  limit?: number;
}

export interface GroupSettings {
  avatar?: string;
  about?: string;
  post?: "all" | "admins";
  slow_s?: number;
}

export interface PersonalSettings {
  muted_until?: number;
  notify?: "all" | "mentions";
  pinned?: boolean;
  archived?: boolean;
  hidden_through?: number;
}

export interface ChatRow extends PersonalSettings {
  chat: ChatID;
  kind: "direct" | "group";
  head: number;
  ord?: number;
  read: number;
  unread: number;
  mentions: number;
  users: UserID[];
  title?: string;
  avatar?: string;
  role?: Role;
  members_count?: number;
  members_version?: number;
  last?: Entry;
  last_message?: Message;
  request?: boolean;
  requested_by?: UserID;
  declined?: boolean;
}

export interface NewGroup {
  title?: string;
  members: UserID[];
  history?: "all" | "joined";
  /** Takes a group of exactly these members, if there is one. */
  reuse?: boolean;
}

export interface Written {
  seq: number;
  ord: number;
  time: number;
  duplicate?: boolean;
}

export interface MembersChanged {
  seq: number;
  members_version: number;
}

export interface ProfileFields {
  display_name?: string;
  avatar?: string;
  about?: string;
  status?: { emoji?: string; text?: string; until?: number };
}

export interface Profile extends ProfileFields {
  user: UserID;
  /** Absent once the account is deleted. */
  name?: string;
  bot?: boolean;
  deleted?: boolean;
  external?: string;
}

export interface OwnFields extends ProfileFields {
  email?: string;
  receipts?: boolean;
}

export interface Choices {
  reach: "everybody" | "friends";
  presence: "contacts" | "friends" | "nobody";
  directory: boolean;
}

export interface NewUser {
  external?: string;
  name?: string;
  password?: string;
  display_name?: string;
  email?: string;
}

export interface Device {
  device: string;
  client?: App;
  last_seen?: number;
  push?: boolean;
}

export interface HomeNode {
  node: number;
  url: string;
  ring_epoch: number;
  after_ms: number;
  others?: string[];
}

export interface StoredFile {
  attachment: string;
  name: string;
  type?: string;
  size: number;
  time: number;
  /** Only while the upload is unfinished. */
  offset?: number;
}

export interface ImportedEntry {
  source: string;
  time: number;
  from: UserID;
  kind: string;
  [field: string]: unknown;
}
