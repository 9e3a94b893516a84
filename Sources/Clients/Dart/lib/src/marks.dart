import 'dart:math';

import 'context.dart';
import 'exception.dart';
import 'types.dart';

/// The positions that the cluster has yet to learn. A node answers a call only after its
/// interval for marks, so several are sent together. They are few, so that a long list does not
/// hold up messages.
///
/// Nobody waits for the answer to a delivery, so it goes as a frame, which costs the cluster less
/// than a call. A broken connection loses its last frames, so the next session repeats the newest
/// ones as calls.
final class Marks {
  /// Begins without marks.
  Marks(this._context) {
    _context.connection.began.listen((_) {
      _repeats.addAll(_framed);
      _framed.clear();
      _job.schedule();
    });
  }

  static const _batchSize = 6;
  static const _repeatsMaximum = 12;

  final Context _context;

  /// The read positions since the start, also those that are sent.
  final _highest = <String, int>{};
  final _delivered = <String, int>{};

  /// The deliveries that went as frames in this session. The newest comes last.
  final _framed = <String, int>{};
  final _repeats = <String, int>{};
  late final _job = Job(_context, _send, delay: const Duration(milliseconds: 100));

  /// By place: a chat's id, then `/0` for only its main conversation, or `/SEQ` for one thread.
  final read = <String, int>{};

  /// Moves a read position. Returns false for a repeat, since an app may mark whenever it draws.
  bool markRead(String place, int seq) {
    if (seq <= (_highest[place] ?? 0)) return false;
    read[place] = _highest[place] = max(seq, read[place] ?? 0);
    _job.schedule();
    return true;
  }

  /// Moves the position up to which this device has a chat.
  void markDelivered(String chat, int seq) {
    _delivered[chat] = max(seq, _delivered[chat] ?? 0);
    _job.schedule();
  }

  /// Forgets all positions, because their numbers may now mean other entries.
  void clear() {
    read.clear();
    _highest.clear();
    _delivered.clear();
    _framed.clear();
    _repeats.clear();
  }

  Future<void> _send() async {
    // Marks that arrive meanwhile wait for the next run, so a busy chat causes few calls.
    final due = [
      for (final pending in [read, _delivered, _repeats])
        for (final place in pending.keys) (pending, place),
    ];
    for (var start = 0; start < due.length; start += _batchSize) {
      await Future.wait([
        for (final (pending, place) in due.skip(start).take(_batchSize)) _sendOne(pending, place),
      ]);
    }
  }

  Future<void> _sendOne(Map<String, int> pending, String place) async {
    final seq = pending[place];
    if (seq == null) return;
    final session = _context.connection.session;
    // Frames would pile up behind the rate limit, whereas a call makes the next marks wait.
    if (identical(pending, _delivered) && session != null && session.isClear) {
      session.notify({'op': 'mark', 'chat': place, 'delivered': seq});
      _delivered.remove(place);
      _framed.remove(place);
      _framed[place] = seq;
      if (_framed.length > _repeatsMaximum) _framed.remove(_framed.keys.first);
      return;
    }
    final [chat, ...thread] = place.split('/');
    final Json body = {
      identical(pending, read) ? 'read' : 'delivered': seq,
      if (thread case ['0']) 'threads': false,
      if (thread case [final first] when first != '0') 'thread': int.parse(first),
    };
    try {
      await _context.callOnce('PUT', '/v1/chats/$chat/marks', body);
    } on RookeryException catch (error) {
      if (error.isTemporary) rethrow;
      if (error.code != 'not_found') _context.report(error);
    }
    if (pending[place] == seq) pending.remove(place);
  }
}
