import 'dart:typed_data';

import 'exception.dart';

/// A decoded JSON object.
typedef Json = Map<String, Object?>;

/// Reads fields that answers omit when they are empty, zero or false.
extension JsonFields on Json {
  /// The string in a field.
  String? string(String name) => this[name] as String?;

  /// The number in a field, or 0.
  int integer(String name) => this[name] as int? ?? 0;

  /// Whether a field is true.
  bool flag(String name) => this[name] == true;

  /// The object in a field.
  Json? object(String name) => this[name] as Json?;

  /// The items in a field.
  List<T> list<T>(String name) => List<T>.unmodifiable(this[name] as List<Object?>? ?? const []);

  /// The time in a field.
  DateTime? date(String name) =>
      integer(name) == 0 ? null : DateTime.fromMillisecondsSinceEpoch(integer(name));

  /// A copy with only these fields.
  Json only(Iterable<String> names) => {
        for (final name in names)
          if (this[name] != null) name: this[name],
      };

  /// A copy without the fields that are null.
  Json get compact => only(keys);
}

/// A message in its present state, or an event of a chat such as a join.
extension type Entry(Json json) {
  /// The id of the chat.
  String get chat => json['chat'] as String;

  /// The position in the chat.
  int get seq => json.integer('seq');

  /// `message`, `join`, `leave`, `role`, `title`, `settings`, or a kind of a newer cluster.
  String get kind => json.string('kind') ?? '';

  /// Whether [kind] is `message`.
  bool get isMessage => kind == 'message';

  /// The id of the author.
  String get from => json.string('from') ?? '';

  /// The time to show.
  DateTime get time =>
      json.date('written') ?? DateTime.fromMillisecondsSinceEpoch(json.integer('time'));

  /// The id that the sender gave the message.
  String? get clientId => json.string('client_id');

  /// Plain text, which is empty once the message is deleted.
  String get text => json.string('text') ?? '';

  /// `text`, or an app's own type of message.
  String get type => json.string('type') ?? 'text';

  /// The app's own content.
  Object? get data => json['data'];

  /// The ids of the attachments.
  List<String> get attachments => json.list('attachments');

  /// The attachments with their descriptions. Senders write these, so any may be missing.
  List<Attachment> get files => [
        for (final (index, id) in attachments.indexed)
          Attachment({
            if (data case {'files': final List<Object?> files})
              if (files.elementAtOrNull(index) case final Json description) ...description,
            'id': id,
          }),
      ];

  /// The ids of the mentioned users.
  List<String> get mentions => json.list('mentions');

  /// The users who joined, left or got a role.
  List<String> get users => json.list('users');

  /// The [seq] of the message that this one quotes.
  int? get replyTo => json['reply_to'] as int?;

  /// The [seq] of the thread's first message, if this is a reply in a thread.
  int? get thread => json['thread'] as int?;

  /// The number of replies in the thread that this message begins.
  int get replyCount => json.object('replies')?.integer('count') ?? 0;

  /// The reactions, one for each emoji.
  List<Reaction> get reactions => json.list('reactions');

  /// Whether the text was edited.
  bool get isEdited => json['edited'] != null;

  /// Whether the message was deleted or has expired.
  bool get isDeleted => json.flag('deleted');

  /// When the message expires, by the cluster's clock.
  DateTime? get expires => json.date('expires');
}

/// One emoji on a message.
extension type Reaction(Json json) {
  /// Any short text.
  String get emoji => json.string('emoji') ?? '';

  /// How many users have set it.
  int get count => json.integer('count');

  /// Up to ten of them, the own user first.
  List<String> get users => json.list('users');
}

/// A file of a message.
extension type Attachment(Json json) {
  /// The id to download.
  String get id => json['id'] as String;

  /// The name that the sender gave the file.
  String get name => json['name'] is String ? json['name'] as String : '';

  /// The media type that the sender claims.
  String get type => json['type'] is String ? json['type'] as String : 'application/octet-stream';

  /// The number of bytes that the sender claims.
  int get size => json['size'] is int ? json['size'] as int : 0;
}

/// A file to send.
final class Upload {
  /// Describes [bytes], which are sent unchanged.
  const Upload(this.bytes, {required this.name, this.type = 'application/octet-stream'});

  /// The content.
  final Uint8List bytes;

  /// The name that recipients see.
  final String name;

  /// The media type, such as `image/jpeg`.
  final String type;
}

/// One chat in the user's list.
extension type ChatRow(Json json) {
  /// The id of the chat.
  String get chat => json['chat'] as String;

  /// Whether this is a direct chat, and not a group chat.
  bool get isDirect => json['kind'] == 'direct';

  /// The title of a group chat.
  String? get title => json.string('title');

  /// The other user of a direct chat, or some members of a group chat without a title.
  List<String> get users => json.list('users');

  /// The `seq` of the newest entry.
  int get head => json.integer('head');

  /// The user's read position in the main conversation.
  int get read => json.integer('read');

  /// The badge: unread messages and unread replies.
  int get unread => json.integer('unread') + json.integer('replies_unread');

  /// How many of the unread messages mention the user.
  int get mentions => json.integer('mentions') + json.integer('replies_mentions');

  /// The time of the last activity.
  DateTime? get active => json.date('active');

  /// The message to show in the list. Its text may be cut.
  Entry? get preview {
    final last = json.object('last');
    final newest = last?['kind'] == 'message' ? last : json.object('last_message');
    final shown = json.object('preview') ?? newest;
    return shown != null && shown.integer('seq') > hiddenThrough ? Entry(shown) : null;
  }

  /// The `seq` up to which the user has cleared the chat.
  int get hiddenThrough => json.integer('hidden_through');

  /// Whether the app's server has closed the chat, so that nobody can write.
  bool get isFrozen => json.flag('frozen');

  /// Whether the user keeps the chat at the top.
  bool get isPinned => json.flag('pinned');

  /// Whether the user has archived the chat.
  bool get isArchived => json.flag('archived');

  /// Until when the user has muted the chat.
  DateTime? get mutedUntil => json.date('muted_until');

  /// Whether the user has yet to accept or decline the chat.
  bool get isRequest => json.flag('request');

  /// The sender of the request.
  String? get requestedBy => json.string('requested_by');

  /// Whether the user has declined this direct chat.
  bool get isDeclined => json.flag('declined');

  /// What the app's server has attached to the chat.
  Json get data => json.object('data') ?? const {};
}

/// What others know of a user.
extension type Profile(Json json) {
  /// The id of the user.
  String get user => json['user'] as String;

  /// The name with which the user logs in.
  String get name => json.string('name') ?? '';

  /// The name to show.
  String get displayName => json.string('display_name') ?? name;

  /// The id of an attachment, or an `https` address.
  String? get avatar => json.string('avatar');

  /// Whether the account belongs to a server key.
  bool get isBot => json.flag('bot');

  /// Whether the account was deleted.
  bool get isDeleted => json.flag('deleted');
}

/// A value that a member has sent to the connected devices. It is not stored.
extension type Signal(Json json) {
  /// The id of the chat.
  String get chat => json['chat'] as String;

  /// The id of the sender.
  String get from => json.string('from') ?? '';

  /// The name that the sender chose.
  String get name => json.string('name') ?? '';

  /// Any JSON value.
  Object? get data => json['data'];
}

/// How far another member has got in a chat.
extension type Receipt(Json json) {
  /// The `seq` up to which a device of the member has the chat.
  int get delivered => json.integer('delivered');

  /// The `seq` up to which the member has read the main conversation.
  int get read => json.integer('read');
}

/// A message, edit, deletion, reaction or pin that the cluster has not acknowledged.
extension type Unsent(Json json) {
  /// Identifies and orders the items of an outbox.
  int get id => json.integer('id');

  /// The frame that is sent.
  Json get frame => json['frame'] as Json;

  /// `send`, `edit`, `delete`, `react` or `pin`.
  String get op => frame['op'] as String;

  /// The id of the chat.
  String get chat => frame['chat'] as String;

  /// The `clientId` that the entry will have. It changes if the cluster refuses its time.
  String get clientId => frame['client_id'] as String;

  /// The text of a message or an edit.
  String get text => frame.string('text') ?? '';

  /// The first message of its thread.
  int? get thread => frame['thread'] as int?;

  /// Why it was refused. It then waits for `Outbox.retry` or `Outbox.discard`.
  RookeryException? get refusal => switch (json.object('refusal')) {
        final error? => RookeryException.fromJson(error),
        null => null,
      };
}
