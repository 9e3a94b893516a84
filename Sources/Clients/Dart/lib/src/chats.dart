import 'dart:math';

import 'changes.dart';
import 'context.dart';
import 'exception.dart';
import 'live.dart';
import 'marks.dart';
import 'people.dart';
import 'rows.dart';
import 'sorted_rows.dart';
import 'types.dart';

/// The user's chats: the pinned ones first, then the most recent.
final class Chats implements Live<List<ChatRow>> {
  /// Apps use `Rookery.chats`.
  Chats(this._context, this._list);

  final Context _context;
  final ChatList _list;

  @override
  List<ChatRow> get value => _list.sorted.value;

  @override
  Stream<List<ChatRow>> get changes => _list.sorted.changes;

  /// Whether the list has been complete once, so that an empty list means no chats.
  bool get isLoaded => _list.cursor != null;

  /// The row of a chat.
  ChatRow? operator [](String chat) => _list[chat];

  /// Records that the user has seen [chat] up to [seq], or else all of it. It also works offline.
  ///
  /// This covers all threads, unless [threads] is false, or [thread] names the only one.
  void markRead(String chat, {int? seq, bool threads = true, int? thread}) =>
      _list.markRead(chat, seq, thread ?? (threads ? null : 0));

  /// Returns the id of the direct chat with [user], and creates it if necessary.
  Future<String> openDirect(String user) async =>
      value.where((row) => row.isDirect && row.users.contains(user)).firstOrNull?.chat ??
      await _create({'kind': 'direct', 'user': user});

  /// Returns the id of a new group chat. [settings] has further fields of `POST /v1/chats`.
  Future<String> createGroup(List<String> members, {String? title, Json settings = const {}}) =>
      _create({...settings, 'kind': 'group', 'members': members, 'title': title}.compact);

  /// Returns the role of each member, by the member's id.
  Future<Map<String, String>> members(String chat) async => {
        for (final member
            in (await _context.call('GET', _path(chat, 'members'))).list<Json>('members'))
          member['user'] as String: member.string('role') ?? 'member',
      };

  /// Adds a user to a group chat, or changes a member's role.
  Future<void> setMember(String chat, String user, {String role = 'member'}) =>
      _change('PUT', chat, 'members/${Uri.encodeComponent(user)}', {'role': role});

  /// Removes a member. With the user's own id, it leaves the group chat.
  Future<void> removeMember(String chat, String user) =>
      _change('DELETE', chat, 'members/${Uri.encodeComponent(user)}');

  /// Accepts a chat request.
  Future<void> accept(String chat) => _change('POST', chat, 'accept');

  /// Declines a chat request.
  Future<void> decline(String chat) => _change('POST', chat, 'decline');

  /// Changes `muted_until`, `notify`, `pinned`, `archived` or `hidden_through` for the user.
  Future<void> changeSettings(String chat, Json settings) =>
      _change('PUT', chat, 'settings', settings);

  static String _path(String chat, String rest) => '/v1/chats/${Uri.encodeComponent(chat)}/$rest';

  Future<void> _change(String method, String chat, String rest, [Json? body]) async {
    await _context.call(method, _path(chat, rest), body);
    await _list.refresh(chat, _context.call);
  }

  Future<String> _create(Json body) async {
    final chat = (await _context.call('POST', '/v1/chats', body))['chat'] as String;
    await _list.refresh(chat, _context.call);
    return chat;
  }
}

/// Keeps the rows current, with pushes and `sync`.
final class ChatList {
  /// Creates an empty list.
  ChatList(this._context, this._profiles) {
    _context.connection.began.listen((_) => _syncSoon());
    _context.onFrame('friend', (_) => _syncSoon());
    for (final op in ['entry', 'gap', 'chat']) {
      _context.onFrame(op, _receive);
    }
    _marks = Marks(_context);
    _saver = Saver(_context, 'chats', _stored);
  }

  static const _pageRows = 200;

  /// The cluster's clock may be a little behind, and would then give the same row again.
  static const _recountPauseMilliseconds = 1000;

  final Context _context;
  final Profiles _profiles;
  final _rows = SortedRows();

  /// The chats that need their row from the cluster.
  final _stale = <String>{};

  /// The chats whose counts come from frames, and not from an answer.
  final _counted = <String>{};

  /// The head of each chat's last page of entries. A page can overtake the pushes that move a row.
  final _pageHeads = <String, int>{};

  /// For each request for rows, the frames that have arrived since it was sent.
  final _recordings = <List<Json>>{};
  Set<String> _blocked = {};
  bool _needsSync = false;
  late final Marks _marks;
  late final Saver _saver;
  late final _job = Job(_context, _update, delay: const Duration(milliseconds: 100));
  late final _alarm = Alarm(_context, _expire);

  /// That of the last complete `sync`.
  String? cursor;

  /// A row was fetched or changed.
  final changed = Event<ChatRow>();

  /// The user has lost a chat.
  final removed = Event<String>();

  /// The cluster has gone back in time, so all stored entries are void.
  final reset = Event<void>();

  /// The rows in the order of the list.
  late final sorted = _context.live(() => _rows.sorted);

  /// The row of a chat.
  ChatRow? operator [](String chat) => _rows[chat] as ChatRow?;

  /// Reads the store, and returns whether it had a list.
  Future<bool> restore() async {
    final saved = await _context.store.read('chats');
    if (saved == null) return false;
    cursor = saved.string('cursor');
    _stale.addAll(saved.list('stale'));
    _marks.read.addAll(saved.object('marks')!.cast());
    for (final row in saved.list<Json>('rows')) {
      if (!identical(_keep(row), row)) _saver.schedule();
    }
    return true;
  }

  /// Records how far a page has shown [chat], so that the app can mark its entries as read.
  void takePageHead(String chat, int head) => _pageHeads[chat] = head;

  /// Moves the read position in a [thread], with 0 in the main conversation, or else everywhere.
  void markRead(String chat, int? position, int? thread) {
    final row = this[chat];
    if (row == null) return;
    final head = max(row.head, _pageHeads[chat] ?? 0);
    final seq = min(position ?? head, head);
    final place = thread == null ? chat : '$chat/$thread';
    final hasReplies = thread != 0 && row.json.integer('replies_unread') > 0;
    if ((seq <= row.read && !hasReplies) || !_marks.markRead(place, seq)) return;
    if (thread == null) _keep(rowAfterRead(row.json, seq));
    _changed();
  }

  /// Fetches one row with [call].
  Future<void> refresh(String chat, Future<Json> Function(String method, String path) call) =>
      _recording(() async {
        try {
          return [await call('GET', '/v1/chats/${Uri.encodeComponent(chat)}')];
        } on RookeryException catch (error) {
          if (error.code != 'not_found') rethrow;
          _remove(chat);
          return [];
        }
      });

  /// Rows and cursor are one value, so that a crash cannot separate them.
  Json _stored() => {
        'rows': [..._rows.values],
        'cursor': cursor,
        'stale': [..._stale],
        'marks': _marks.read,
      };

  void _syncSoon() {
    _needsSync = true;
    _job.hurry();
  }

  void _outdate(String chat) {
    _stale.add(chat);
    _job.schedule();
  }

  Future<void> _update() async {
    if (_needsSync) {
      _needsSync = false;
      try {
        await _sync();
      } on RookeryException {
        _needsSync = true;
        rethrow;
      }
    }
    for (final chat in [..._stale]) {
      await refresh(chat, _context.callOnce);
    }
  }

  Future<void> _sync() async {
    Json page = {'cursor': cursor};
    while (!page.flag('done')) {
      await _recording(() async {
        page = await _context.request({'op': 'sync', 'cursor': page['cursor'], 'limit': _pageRows});
        if (page.flag('reset')) _reset();
        for (final change in page.list<Json>('changes')) {
          if (change['op'] == 'chat') _apply(change);
        }
        _profiles.add(page.list('people'));
        return page.list('chats');
      });
    }
    cursor = page.string('cursor');
    _changed();
    final blocked = {...(await _context.callOnce('GET', '/v1/blocks')).list<String>('blocks')};
    // Frames since the rows were judged by the old blocks.
    if (blocked.length != _blocked.length || !blocked.containsAll(_blocked)) {
      _stale.addAll(_counted);
    }
    _blocked = blocked;
  }

  void _reset() {
    _rows.clear();
    _stale.clear();
    _counted.clear();
    _pageHeads.clear();
    _marks.clear();
    _profiles.clear();
    cursor = null;
    reset.emit(null);
  }

  /// Pushes can overtake an answer, so they are applied again on top of its rows.
  Future<void> _recording(Future<List<Json>> Function() fetch) async {
    final frames = <Json>[];
    _recordings.add(frames);
    final rows = await fetch().whenComplete(() => _recordings.remove(frames));
    rows.forEach(_take);
    final fetched = {for (final row in rows) row['chat']};
    for (final frame in frames) {
      final chat = frame['chat'] as String;
      if (!fetched.contains(chat) && _rows[chat] != null) continue;
      // The counts of a `chat` frame may be older than the answer, or newer.
      frame['op'] == 'chat' && frame['change'] != 'removed' ? _outdate(chat) : _apply(frame);
    }
    _changed();
  }

  void _take(Json fetched) {
    final ChatRow(:chat, :head, :unread) = ChatRow(fetched);
    if (unread > 0 && head != this[chat]?.head) _marks.markDelivered(chat, head);
    final row = {
      ...fetched,
      for (final name in entryFields)
        if (fetched.object(name) case final entry?) name: shortened(entry),
      if (fetched['recount'] case final int time)
        'recount': max(time, _context.clock.now + _recountPauseMilliseconds),
    };
    _stale.remove(chat);
    _counted.remove(chat);
    _keep(switch (_marks.read[chat]) {
      final seq? => rowAfterRead(row, seq),
      null => row,
    });
  }

  void _receive(Json frame) {
    _apply(frame);
    for (final frames in _recordings) {
      frames.add(frame);
    }
    if (frame['kind'] == 'message' && frame['from'] != _context.user) {
      _marks.markDelivered(Entry(frame).chat, Entry(frame).seq);
    }
    _changed();
  }

  void _apply(Json frame) {
    final chat = frame['chat'] as String;
    if (frame['change'] == 'removed') return _remove(chat);
    final row = _rows[chat];
    if (row == null || frame['op'] == 'gap') return _outdate(chat);
    if (frame['op'] == 'entry' && frame.integer('seq') <= row.integer('head')) {
      // An answer has overtaken this push, so a frame before it may have brought older counts.
      if (_counted.contains(chat)) _outdate(chat);
      return;
    }
    final update = frame['op'] == 'entry'
        ? rowAfterEntry(frame, row, _context.user, _blocked)
        : rowAfterChange(frame, row, hasBlocks: _blocked.isNotEmpty);
    _counted.add(chat);
    _keep(update.row);
    if (update.isStale) _outdate(chat);
  }

  /// Puts a row into the list without its expired and cleared texts, and returns that.
  Json _keep(Json given) {
    final (chat, now) = (ChatRow(given).chat, _context.clock.now);
    var row = given;
    for (final name in entryFields) {
      final entry = given.object(name);
      if (entry == null || entry['text'] == null) continue;
      final isCleared = entry.integer('seq') <= given.integer('hidden_through');
      final present = isCleared ? withoutContent(entry) : unlessExpired(entry, now);
      _alarm.set(present.integer('expires'));
      if (identical(present, entry)) continue;
      row = {...row, name: present};
      // An earlier message may take the place of an expired one.
      if (!isCleared) row['recount'] = now + _recountPauseMilliseconds;
    }
    final recount = row.integer('recount');
    recount > 0 && recount <= now ? _outdate(chat) : _alarm.set(recount);
    _rows[chat] = row;
    changed.emit(ChatRow(row));
    return row;
  }

  void _expire() {
    [..._rows.values].forEach(_keep);
    _changed();
  }

  void _remove(String chat) {
    _stale.remove(chat);
    _counted.remove(chat);
    _pageHeads.remove(chat);
    _rows.remove(chat);
    removed.emit(chat);
  }

  void _changed() {
    sorted.invalidate();
    _saver.schedule();
  }
}
