import 'dart:async';
import 'dart:math';

import 'changes.dart';
import 'chats.dart';
import 'context.dart';
import 'exception.dart';
import 'live.dart';
import 'people.dart';
import 'run.dart';
import 'types.dart';

/// Keeps the [Run] of one chat or thread current: it follows pushes, and fetches gaps and pages.
final class History {
  /// Creates a history that has nothing yet. Only that of a whole chat is stored.
  History(this._owner, this.chat, [int? thread]) : run = Run(_owner._context.user, thread) {
    if (thread == null) _saver = Saver(_context, key(chat), _stored);
  }

  static const _pageEntries = 50;
  static const _gapPageEntries = 200;

  /// After a longer gap, the run begins anew with the newest page.
  static const _gapMaximum = 1000;
  static const _usualCapacity = 200;

  final Histories _owner;

  /// Pushes that wait for a gap to close, or for a page that must not miss their changes.
  final _waiting = <int, Json>{};
  late final _job = Job(_context, () => _inTurn(_update));
  Saver? _saver;
  Future<void> _turn = Future.value();
  int _head = 0, _capacity = _usualCapacity, _readers = 0, _generation = 0, _used = 0;
  bool _isFetching = false, _needsCheck = false;

  /// The id of the chat.
  final String chat;

  /// Something that a timeline shows has changed.
  final changed = Event<void>();

  /// The entries.
  Run run;

  /// Whether [run] has been filled, from the store or the cluster.
  bool isLoaded = false;

  /// Whether the user has lost the chat.
  bool isRemoved = false;

  Context get _context => _owner._context;
  int get _hiddenThrough => _owner._chats[chat]?.hiddenThrough ?? 0;

  /// Whether the user can read entries before those of [run].
  bool get hasOlder => isLoaded && run.first > _hiddenThrough + 1;

  /// The key in the store.
  static String key(String chat) => 'history-$chat';

  /// Adds earlier entries.
  Future<void> loadOlder() => _inTurn(_fetchOlder);

  Json _stored() => {if (isLoaded) ...run.toJson(), 'used': _used};

  void _restore() => _context.background(
        _inTurn(() async {
          final generation = _generation;
          final saved = await _context.store.read(key(chat));
          if (generation != _generation) return;
          if (saved == null || saved['through'] == null) return _saver?.schedule();
          run.restore(saved);
          isLoaded = true;
          _used = max(_used, saved.integer('used'));
          _head = max(_head, _owner._chats[chat]?.head ?? 0);
          _expire();
        }, isRead: true),
      );

  void _check() {
    _needsCheck = _readers > 0;
    _job.hurry();
  }

  void _receive(Json entry) {
    final seq = entry.integer('seq');
    if (run.contradicts(entry)) return _discard();
    if (!isLoaded && !_isFetching && _readers == 0 && !entry.flag('more')) {
      // A chat that was never opened begins with this entry, and needs no request.
      run
        ..first = seq
        ..through = seq - 1;
      isLoaded = true;
    }
    _head = max(_head, seq);
    _used = _context.clock.now;
    // A preview lacks content, so it is fetched like a gap.
    if (seq > run.through && !entry.flag('more') && _waiting.length < _gapMaximum) {
      _waiting[seq] = entry;
    }
    if (!_isFetching) _settle();
  }

  void _takeHead(int head) {
    _head = max(_head, head);
    if (!_isFetching && _head > run.through) _job.schedule();
  }

  void _takeRow(ChatRow row) {
    if (isRemoved || run.contradicts(row.json.object('last') ?? const {})) _discard();
    if (run.first <= row.hiddenThrough) _settle();
    _takeHead(row.head);
  }

  /// Forgets all entries, and any page that is on its way.
  void _discard({bool isGone = false}) {
    run = Run(_context.user, run.thread);
    _generation++;
    _waiting.clear();
    _head = 0;
    isLoaded = false;
    isRemoved = isGone;
    _saver?.schedule();
    changed.emit(null);
    _job.schedule();
  }

  void _expire() {
    final before = run.entries.where((entry) => entry['expires'] != null).length;
    _owner._alarm.set(run.expire(_context.clock.now));
    if (run.entries.where((entry) => entry['expires'] != null).length == before) return;
    _saver?.schedule();
    changed.emit(null);
  }

  /// Applies the pushes that are next, and announces the result.
  void _settle({bool isChanged = true}) {
    while (isLoaded && !_isFetching && _waiting.containsKey(run.through + 1)) {
      run.append(_present(_waiting.remove(run.through + 1)!));
      isChanged = true;
    }
    if (isLoaded) _waiting.removeWhere((seq, _) => seq <= run.through);
    run.trim(_capacity, _hiddenThrough);
    if (isChanged) _saver?.schedule();
    changed.emit(null);
    if (_head > run.through && _context.isOnline) _job.schedule();
  }

  Json _present(Json entry) {
    final present = unlessExpired(entry, _context.clock.now);
    _owner._alarm.set(present.integer('expires'));
    return present;
  }

  /// Runs one load at a time, so that each starts from the result of the last.
  Future<void> _inTurn(Future<void> Function() load, {bool isRead = false}) {
    final result = _turn.then((_) async {
      final before = (run, run.first, run.through, isLoaded);
      _isFetching = true;
      try {
        await load();
      } on _Discarded {
        _job.schedule();
      } finally {
        _isFetching = false;
        _settle(isChanged: !isRead && before != (run, run.first, run.through, isLoaded));
      }
    });
    // The caller gets the failure, and the next load goes on.
    _turn = result.then<void>((_) {}, onError: (Object _) {});
    return result;
  }

  Future<void> _update() async {
    if (isRemoved || (!isLoaded && _readers == 0)) {
      _head = 0;
      return;
    }
    if (isLoaded && (_needsCheck || _head > run.through)) await _fetchNewer();
    if (!isLoaded) await _fetchNewest();
    _needsCheck = false;
    if (_readers > 0 && run.length < _pageEntries ~/ 2) await _fetchOlder();
  }

  Future<void> _fetchNewest() async {
    final (:entries, :head) = await _fetch({'limit': _pageEntries, 'thread': run.thread});
    run = Run(_context.user, run.thread);
    entries.forEach(run.insert);
    run
      ..first = entries.firstOrNull?.integer('seq') ?? 1
      ..through = head;
    if (entries.lastOrNull case final last? when last['seq'] == head) {
      run.digest = last.string('digest');
    }
    isLoaded = true;
  }

  /// The page begins with the run's last entry, whose digest shows that it is still the same.
  Future<void> _fetchNewer() async {
    final through = run.through;
    final (:entries, :head) =
        await _fetch({'after': max(through - 1, 0), 'limit': _gapPageEntries});
    final start = entries.firstOrNull?.integer('seq') ?? 0;
    final continues = start == max(through, 1) && !run.contradicts(entries.first);
    if (!continues || head - through > _gapMaximum) return _fetchNewest();
    entries.where((entry) => entry.integer('seq') > through).forEach(run.append);
    if (run.through > through || head == through) return;
    // One long entry has filled the page.
    (await _fetch({'after': through, 'limit': _gapPageEntries})).entries.forEach(run.append);
  }

  Future<void> _fetchOlder() async {
    final length = run.length;
    // A page may have nothing but edits and reactions.
    while (hasOlder && run.length == length) {
      final position = {'before': run.first, 'limit': _pageEntries, 'thread': run.thread};
      final (:entries, head: _) = await _fetch(position);
      entries.forEach(run.insert);
      run.first = entries.firstOrNull?.integer('seq') ?? 1;
      _capacity = max(_capacity, run.length + _usualCapacity);
    }
  }

  Future<({List<Json> entries, int head})> _fetch(Json position) async {
    final (generation, knownHead) = (_generation, _head);
    final Json page;
    try {
      page = await _context.request({'op': 'get', 'chat': chat, ...position});
    } on RookeryException catch (error) {
      // The next row or session asks again.
      if (!error.isTemporary) _head = 0;
      if (error.code != 'not_found') rethrow;
      if (generation == _generation) _owner._remove(chat);
      throw const _Discarded();
    }
    if (generation != _generation) throw const _Discarded();
    final head = page.integer('head');
    // A head that was known before the request and is higher has been lost in a recovery.
    _head = _head == knownHead ? head : max(_head, head);
    _owner._chats.takePageHead(chat, head);
    _owner._profiles.add(page.list('people'));
    final entries = page.list<Json>('entries');
    return (
      entries: [
        for (final entry in entries) _present({...entry, 'as_of': head})
      ],
      head: head
    );
  }
}

/// Ends a load whose history was discarded meanwhile.
final class _Discarded implements Exception {
  const _Discarded();
}

/// The histories of the open timelines, and of the chats that were last read or got an entry.
final class Histories {
  /// Creates an empty collection.
  Histories(this._context, this._chats, this._profiles) {
    _context.connection.began.listen((_) => _all.forEach((history) => history._check()));
    _context.onFrame('entry', (entry) {
      final chat = Entry(entry).chat;
      if (Entry(entry).isMessage) _obtain(chat);
      _each(chat, (history) => history._receive(entry));
    });
    _context.onFrame('gap', (gap) {
      _each(gap['chat'] as String, (history) => history._takeHead(gap.integer('head')));
    });
    _chats.changed.listen((row) => _each(row.chat, (history) => history._takeRow(row)));
    _chats.removed.listen(_remove);
    _chats.reset.listen((_) => _all.forEach((history) => history._discard()));
  }

  static const _keptMaximum = 50;

  final Context _context;
  final ChatList _chats;
  final Profiles _profiles;
  final _ofChats = <String, History>{};
  final _ofThreads = <History>{};
  late final Alarm _alarm = Alarm(_context, () => _all.forEach((history) => history._expire()));

  List<History> get _all => [..._ofChats.values, ..._ofThreads];

  /// Begins to read the histories among the store's [keys], and removes those without a row.
  void restore(Iterable<String> keys) {
    final prefix = History.key('');
    for (final key in keys.where((key) => key.startsWith(prefix))) {
      final chat = key.substring(prefix.length);
      if (_chats[chat] == null) {
        _context.background(_context.store.remove(key));
      } else {
        _ofChats[chat] = History(this, chat).._restore();
      }
    }
  }

  /// Returns a history that stays current until [close].
  History open(String chat, int? thread) {
    final history = thread == null ? _obtain(chat) : History(this, chat, thread);
    if (thread != null) _ofThreads.add(history);
    return history
      .._readers += 1
      .._used = _context.clock.now
      .._expire()
      .._check();
  }

  /// Ends one use of [history].
  void close(History history) {
    if (--history._readers > 0) return;
    history._capacity = History._usualCapacity;
    if (history.run.thread != null || history.isRemoved) _drop(history);
  }

  void _each(String chat, void Function(History history) action) {
    if (_ofChats[chat] case final history?) action(history);
    [..._ofThreads.where((history) => history.chat == chat)].forEach(action);
  }

  History _obtain(String chat) {
    if (_ofChats[chat] case final known?) return known;
    final unread = [..._ofChats.values.where((history) => history._readers == 0)]
      ..sort((left, right) => right._used.compareTo(left._used));
    unread.skip(_keptMaximum - 1).forEach(_drop);
    return _ofChats[chat] = History(this, chat);
  }

  void _remove(String chat) => _each(chat, (history) {
        history._readers > 0 ? history._discard(isGone: true) : _drop(history);
      });

  void _drop(History history) {
    history.run.thread == null ? _ofChats.remove(history.chat) : _ofThreads.remove(history);
    history
      .._saver?.erase()
      .._saver = null
      .._discard(isGone: true);
  }
}
