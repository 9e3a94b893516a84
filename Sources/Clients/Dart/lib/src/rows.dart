// How frames change a row of the chat list. Nothing is changed in place.
import 'dart:math';

import 'changes.dart';
import 'types.dart';

/// A row, and whether only the cluster can make it exact.
typedef RowUpdate = ({Json row, bool isStale});

/// The fields of a row that hold an entry.
const entryFields = ['last', 'last_message', 'preview'];

const _previewLength = 200;
const _counts = ['unread', 'mentions', 'replies_unread', 'replies_mentions', 'unread_more'];
const _request = ['request', 'requested_by', 'declined'];
const _settings = [
  'muted_until', 'notify', 'pinned', 'archived', 'until_message', 'hidden_through', //
];

/// Returns [row] with these fields as they are in [source].
Json _taking(Json row, List<String> names, [Json source = const {}]) =>
    {...row, for (final name in names) name: source[name]}.compact;

/// Cuts a long text, so that the stored list stays small.
Json shortened(Json entry) {
  final text = entry.string('text') ?? '';
  if (text.length <= _previewLength) return entry;
  return {...entry, 'text': String.fromCharCodes(text.runes.take(_previewLength)), 'more': true};
}

/// Returns [row] after the user has read all of it, also its threads, up to [seq].
Json rowAfterRead(Json row, int seq) {
  final read = {...row, 'read': max(seq, row.integer('read'))};
  return seq < row.integer('head') ? read : _taking(read, _counts);
}

/// Returns [row] after a `chat` frame.
RowUpdate rowAfterChange(Json frame, Json row, {required bool hasBlocks}) {
  switch (frame['change']) {
    case 'read':
      // The counts of a frame include blocked senders and cleared messages.
      final mayBeTooHigh =
          ChatRow(frame).unread > 0 && (hasBlocks || row['hidden_through'] != null);
      if (frame['unread'] == null || frame.integer('read') < row.integer('read') || mayBeTooHigh) {
        return (row: row, isStale: true);
      }
      // A reply that is relevant to the user becomes the preview, and reading accepts a group.
      final isStale = frame.integer('thread_unread') > 0 || row.flag('request');
      return (row: _taking(row, ['read', ..._counts], frame), isStale: isStale);
    case 'muted':
      return (row: _taking(row, ['muted_until'], frame), isStale: false);
    case 'settings':
      return (row: _taking(row, _settings, frame), isStale: true);
    default:
      return (row: row, isStale: true);
  }
}

/// Returns [row] after an [entry] beyond its head.
RowUpdate rowAfterEntry(Json entry, Json row, String user, Set<String> blocked) {
  final Entry(:seq, :from, :kind, :isMessage, :thread, :mentions) = Entry(entry);
  final isOwn = from == user;
  final next = {...row, 'head': seq, 'ord': entry['ord']};
  // From here on, only `preview` has a text.
  var preview = ChatRow(row).preview?.json;
  next.removeWhere((name, _) => entryFields.contains(name));
  final isHandshake = entry['epoch'] != null || entry.flag('proposal');
  // A `read` frame follows the replies that are relevant to the user.
  if (isMessage && !isHandshake && !blocked.contains(from) && (thread == null || isOwn)) {
    preview = entry;
    next['active'] = entry['time'];
    if (!isOwn && seq > max(row.integer('read'), row.integer('hidden_through'))) {
      next['unread'] = row.integer('unread') + 1;
      if (mentions.contains(user) || entry.flag('mention_all')) {
        next['mentions'] = row.integer('mentions') + 1;
      }
      final times = [row.integer('recount'), entry.integer('expires')].where((time) => time > 0);
      if (times.isNotEmpty) next['recount'] = times.reduce(min);
    }
  } else if (preview != null && entry['target'] == preview['seq'] && kind != 'react') {
    preview = messageAfter(entry, preview, user);
  }
  next['preview'] = shortened(preview ?? {});
  if (entry.object('settings') case final settings?) next.addAll(settings.only(['frozen', 'data']));
  final mayMention = kind == 'edit' && (entry['mentions'] ?? entry['mention_all']) != null;
  final isKnown =
      const {'message', 'edit', 'react', 'pin'}.contains(kind) && !entry.flag('deleted');
  return (
    // Writing accepts a request, and no frame says so.
    row: isOwn && isMessage ? _taking(next, _request) : next,
    isStale: !isKnown || mayMention || seq != row.integer('head') + 1,
  );
}
