import 'dart:collection';
import 'dart:convert';

import 'changes.dart';
import 'types.dart';

/// The entries of a chat from [first] to [through], without a gap, in their present state.
///
/// Edits, deletions and reactions are applied and not kept, so a replaced text is nowhere. A
/// fetched entry has the page's head in `as_of`, because it includes the changes up to there.
final class Run {
  /// Creates an empty run for a user, of a whole chat or of one [thread].
  Run(this._user, this.thread);

  static const _storedEntriesMaximum = 200;
  static const _storedLengthMaximum = 400000;

  final String _user;
  final _entries = SplayTreeMap<int, Json>();

  /// For each thread, its replies that are not deleted.
  final _replies = <int, Set<int>>{};

  /// The first message of the only thread whose replies are kept.
  final int? thread;

  /// The lowest `seq` that the run covers. It is 1 if the user can read nothing earlier.
  int first = 1;

  /// The `seq` up to which all entries are applied.
  int through = 0;

  /// That of the entry at [through], if it is known.
  String? digest;

  /// The entries in ascending order.
  Iterable<Json> get entries => _entries.values;

  /// The number of [entries].
  int get length => _entries.length;

  /// Whether [entry] shows that the cluster has reused a `seq` of this run.
  bool contradicts(Json entry) {
    final known = entry['seq'] == through ? digest : _entries[entry.integer('seq')]?['digest'];
    return known != null && known != entry['digest'];
  }

  /// Adds the entry after [through].
  void append(Json entry) {
    through = entry.integer('seq');
    digest = entry.string('digest');
    if (!isChange(entry)) return insert(entry);
    final target = _entries[entry.integer('target')];
    if (target != null && through > target.integer('as_of')) {
      insert(messageAfter(entry, target, _user));
    }
  }

  /// Adds or replaces an entry whose state is not behind the run's.
  void insert(Json entry) {
    final Entry(:seq, thread: parent, :isDeleted) = Entry(entry);
    if (isChange(entry) || (thread != null && parent != thread)) return;
    if (thread != null && isDeleted) {
      _entries.remove(seq);
      return;
    }
    _entries[seq] = entry;
    if (thread != null) return;
    if (parent != null) {
      final replies = _replies[parent] ??= {};
      isDeleted ? replies.remove(seq) : replies.add(seq);
      if (replies.isEmpty) _replies.remove(parent);
    }
    _count(parent ?? seq);
  }

  /// Removes the content that has expired by [now], and returns the next such time, or 0.
  int expire(int now) {
    var next = 0;
    for (final entry in [...entries.where((entry) => entry['expires'] != null)]) {
      final expires = entry.integer('expires');
      if (expires <= now) insert(unlessExpired(entry, now));
      if (expires > now && (next == 0 || expires < next)) next = expires;
    }
    return next;
  }

  /// Drops the oldest entries, until at most [count] are left and none is up to [hiddenThrough].
  void trim(int count, int hiddenThrough) {
    while (_entries.isNotEmpty && (length > count || _entries.firstKey()! <= hiddenThrough)) {
      final Entry(:seq, thread: parent) = Entry(_entries.remove(_entries.firstKey())!);
      if (_replies[parent] case final replies? when (replies..remove(seq)).isEmpty) {
        _replies.remove(parent);
      }
      first = seq + 1;
    }
  }

  /// The newest entries, for the store.
  Json toJson() {
    var space = _storedLengthMaximum;
    final newest = [...entries].reversed.take(_storedEntriesMaximum);
    final kept = [...newest.takeWhile((entry) => (space -= jsonEncode(entry).length) >= 0)];
    return {
      'first': kept.length == length ? first : kept.lastOrNull?['seq'] ?? through + 1,
      'through': through,
      'digest': digest,
      'entries': kept,
    };
  }

  /// Takes what [toJson] has returned.
  void restore(Json saved) {
    first = saved.integer('first');
    through = saved.integer('through');
    digest = saved.string('digest');
    saved.list<Json>('entries').forEach(insert);
  }

  /// Replies follow their first message, so a run that has that message has them all.
  void _count(int seq) {
    final (message, count) = (_entries[seq], _replies[seq]?.length ?? 0);
    if (message == null || Entry(message).replyCount == count) return;
    _entries[seq] = {
      ...message,
      'replies': count == 0 ? null : {'count': count},
    }.compact;
  }
}
