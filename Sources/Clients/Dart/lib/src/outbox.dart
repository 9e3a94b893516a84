import 'dart:convert';
import 'dart:math';

import 'attachments.dart';
import 'chats.dart';
import 'context.dart';
import 'exception.dart';
import 'live.dart';
import 'types.dart';

/// All that the cluster has not acknowledged, the oldest first.
final class Outbox implements Live<List<Unsent>> {
  /// Apps use `Rookery.outbox`.
  Outbox(this._sender);

  final Sender _sender;

  @override
  List<Unsent> get value => _sender.all.value;

  @override
  Stream<List<Unsent>> get changes => _sender.all.changes;

  /// Sends a refused message again.
  Future<void> retry(Unsent message) => _sender.retry(message);

  /// Removes a message. One that is on its way may still arrive.
  Future<void> discard(Unsent message) => _sender.remove(message);
}

/// Stores messages, and sends each one once, in order for each chat.
///
/// Besides its frame, a stored message has the `login` and the `cursor` under which it was written,
/// the chat's head at that time in `after`, and the descriptions of its `files`.
final class Sender {
  /// Creates an empty outbox.
  Sender(this._context, this._chats, this._attachments) {
    _context.connection.began.listen((_) => _queues.keys.forEach(_start));
    _chats.removed.listen((chat) {
      // After a reset, a held message may be the only copy of what the user has written.
      for (final message in of(chat).where((message) => !_isForeign(message))) {
        _context.background(remove(message));
      }
    });
  }

  static const _countMaximum = 10000;
  static const _filesMaximum = 16;

  /// A node closes the socket for a frame of over 2 MiB, so that one would block its chat.
  static const _frameBytesMaximum = 1024 * 1024;

  final Context _context;
  final ChatList _chats;
  final Attachments _attachments;
  final _queues = <String, Map<int, Unsent>>{};
  final _jobs = <String, Job>{};
  Future<void> _adding = Future.value();
  int _lastId = 0;

  /// The messages of this chat have changed.
  final changed = Event<String>();

  /// The cluster has stored a message.
  final accepted = Event<({Unsent message, int seq})>();

  /// The messages of all chats.
  late final all = _context.live<List<Unsent>>(
    () => List.unmodifiable(_queues.keys.expand(of).toList()..sort((a, b) => a.id - b.id)),
  );

  /// Whether [key] has a part of the outbox, which outlasts a log-in.
  static bool owns(String key) => key.startsWith('unsent-');

  /// The messages of one chat.
  List<Unsent> of(String chat) => [...?_queues[chat]?.values];

  /// Reads the messages among the store's [keys]. A damaged one keeps its key.
  Future<void> restore(List<String> keys) async {
    int? idOf(String key) => int.tryParse(key.split('-')[1]);
    final ids = {...keys.where(owns).map(idOf).nonNulls}.toList()..sort();
    _lastId = ids.lastOrNull ?? 0;
    final present = keys.toSet();
    for (final id in ids) {
      if (!present.contains(_key(id))) {
        // A crash has left the files of a message that was never stored, or is sent.
        await Future.wait(
            keys.where((key) => owns(key) && idOf(key) == id).map(_context.store.remove));
      } else if (await _context.store.read(_key(id)) case final Unsent message) {
        (_queues[message.chat] ??= {})[id] = message;
      }
    }
  }

  /// Completes when the message is stored. Messages keep the order of the calls.
  Future<Unsent> add(Json fields, [List<Upload> files = const []]) async {
    _context.expectRunning();
    final text = jsonEncode({...fields.compact, 'client_id': _context.clock.newId()});
    _validate(text, files);
    final frame = jsonDecode(text) as Json;
    if (files.isNotEmpty && frame['data'] is! Json?) {
      throw RookeryException('invalid_field', 'with files, data must be an object', field: 'data');
    }
    final message = Unsent({
      'id': ++_lastId,
      'frame': frame,
      'login': _context.account.id,
      'cursor': _chats.cursor,
      'after': _chats[frame['chat'] as String]?.head,
      'files': [
        for (final file in files) {'name': file.name, 'type': file.type, 'size': file.bytes.length},
      ],
    });
    // The writes begin now, so that `close` waits for them.
    final writes = Future.wait([
      for (final (index, file) in files.indexed)
        _context.store.write(_key(message.id, index), {'bytes': base64.encode(file.bytes)}),
      _context.store.write(_key(message.id), message.json),
    ])
      ..ignore();
    final added = _adding.then((_) => writes).then((_) => _put(message));
    // The caller gets the failure, and the next message goes on.
    _adding = added.onError<Object>((_, __) => _context.background(_erase(message)));
    await added;
    return message;
  }

  /// Sends a refused message again, with new uploads.
  Future<void> retry(Unsent given) async {
    _context.expectRunning();
    final message = _current(given);
    if (message == null || message.refusal == null) return;
    await _update(message, {
      'refusal': null,
      'uploads': message.refusal?.field == 'attachments' ? null : message.json['uploads'],
      'login': _context.account.id,
      'cursor': _chats.cursor,
      if (_isForeign(message)) 'after': 0,
    });
  }

  /// Forgets a message.
  Future<void> remove(Unsent message) async {
    _context.expectRunning();
    if (_queues[message.chat]?.remove(message.id) == null) return;
    if (_queues[message.chat]!.isEmpty) _queues.remove(message.chat);
    _changed(message.chat);
    await _erase(message);
  }

  static String _key(int id, [int? file]) => file == null ? 'unsent-$id' : 'unsent-$id-$file';

  void _validate(String frame, List<Upload> files) {
    if (_queues.values.fold(0, (sum, queue) => sum + queue.length) >= _countMaximum) {
      throw RookeryException('limit_reached', 'the outbox has $_countMaximum messages');
    }
    if (utf8.encode(frame).length > _frameBytesMaximum) {
      throw RookeryException('too_large', 'the message has over $_frameBytesMaximum bytes');
    }
    if (files.length > _filesMaximum) {
      throw RookeryException('invalid_field', 'over $_filesMaximum files', field: 'files');
    }
    final limit = _context.limits.integer('attachment_bytes');
    if (limit > 0 && files.any((file) => file.bytes.length > limit)) {
      throw RookeryException('too_large', 'a file has over $limit bytes', field: 'files');
    }
  }

  Unsent? _current(Unsent message) => _queues[message.chat]?[message.id];

  bool _isForeign(Unsent message) => message.json['login'] != _context.account.id;

  Future<void> _erase(Unsent message) => Future.wait([
        _context.store.remove(_key(message.id)),
        for (var index = 0; index < message.json.list<Json>('files').length; index++)
          _context.store.remove(_key(message.id, index)),
      ]);

  void _put(Unsent message) {
    (_queues[message.chat] ??= {})[message.id] = message;
    _changed(message.chat);
    _start(message.chat);
  }

  /// A new id must be stored before it is sent, or a restart could send the message twice.
  Future<void> _update(Unsent message, Json fields) async {
    _context.expectRunning();
    if (_current(message) == null) return;
    final next = Unsent({...message.json, ...fields}.compact);
    await _context.store.write(_key(message.id), next.json);
    if (_current(message) != null) _put(next);
  }

  void _changed(String chat) {
    all.invalidate();
    changed.emit(chat);
  }

  void _start(String chat) => (_jobs[chat] ??= Job(_context, () => _drain(chat))).schedule();

  Future<void> _drain(String chat) async {
    while (_context.isOnline) {
      final message = _queues[chat]?.values.where((one) => one.refusal == null).firstOrNull;
      if (message == null) return;
      try {
        await _advance(message);
      } on RookeryException catch (error) {
        if (error.isTemporary) rethrow;
        // The next session has a new token, or the log-in ends.
        if (error.code == 'unauthenticated' || error.code == 'token_expired') {
          return _context.connection.session?.close();
        }
        await _update(message, {'refusal': error.json});
      }
    }
  }

  /// Takes the next step of a message.
  Future<void> _advance(Unsent message) async {
    if (_isForeign(message)) return _adopt(message);
    final files = message.json.list<Json>('files');
    final uploads = message.json.list<String>('uploads');
    if (uploads.length < files.length) return _upload(message, files[uploads.length], uploads);
    final frame = {
      ...message.frame,
      if (files.isNotEmpty) 'attachments': uploads,
      if (files.isNotEmpty) 'data': {...?message.frame.object('data'), 'files': files},
    };
    int? seq;
    try {
      seq = (await _context.request(frame)).integer('seq');
    } on RookeryException catch (error) {
      if (error.code != 'client_id_early' && error.code != 'client_id_expired') rethrow;
      if (error.json['time'] case final int time) _context.clock.now = time;
      if (error.code == 'client_id_expired') seq = await _find(message);
    }
    if (seq == null) {
      return _update(message, {
        'frame': {...message.frame, 'client_id': _context.clock.newId()},
      });
    }
    if (_current(message) != null) accepted.emit((message: message, seq: seq));
    // If the file stays, the next start sends a duplicate, which the cluster recognizes.
    _context.background(remove(message));
  }

  /// Ids of chats repeat in another cluster, and after a restore. Either answers an old cursor with
  /// `reset`, and then only the user can tell whether the message still belongs in this chat.
  Future<void> _adopt(Unsent message) async {
    final cursor = message.json['cursor'];
    final request = {'op': 'sync', 'cursor': cursor, 'limit': 1};
    if (cursor == null || (await _context.request(request)).flag('reset')) {
      throw RookeryException(
          'version_conflict', 'the cluster may have lost data since it was written');
    }
    await _update(message, {'login': _context.account.id});
  }

  Future<void> _upload(Unsent message, Json file, List<String> uploads) async {
    final saved = await _context.store.read(_key(message.id, uploads.length));
    if (saved == null) throw RookeryException('store', 'the file ${file['name']} is lost');
    final bytes = base64.decode(saved['bytes'] as String);
    final upload = Upload(bytes, name: file['name'] as String, type: file['type'] as String);
    var isBegun = false;
    try {
      final id = await _attachments.upload(upload, onProgress: (_) => isBegun = true);
      await _update(message, {
        'uploads': [...uploads, id],
      });
    } on RookeryException catch (error) {
      if (error.code != 'overloaded' || !isBegun) rethrow;
      // Low disks refuse chunks for days, to keep room for the texts that would wait behind this.
      throw RookeryException.fromJson({...error.json, 'retry': 'no'});
    }
  }

  /// Looks for an earlier attempt, which the cluster no longer recognizes by its id.
  Future<int?> _find(Unsent message) async {
    var after = message.json.integer('after');
    while (true) {
      final request = {'op': 'get', 'chat': message.chat, 'after': after, 'limit': 200};
      final entries = (await _context.request(request)).list<Entry>('entries');
      for (final entry in entries) {
        if (entry.from == _context.user && entry.clientId == message.clientId) return entry.seq;
      }
      if (entries.isEmpty) return null;
      after = max(after + 1, entries.last.seq);
    }
  }
}
