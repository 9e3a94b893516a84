import 'dart:math';

import 'context.dart';
import 'exception.dart';
import 'types.dart';

/// The positions that the cluster has yet to learn. They are sent one by one, so that a long list
/// does not hold up messages.
final class Marks {
  /// The function learns of each read position that the cluster has answered.
  Marks(this._context, this._onAnswered) {
    _context.connection.began.listen((_) => _job.schedule());
  }

  final Context _context;
  final void Function(String chat) _onAnswered;
  final _delivered = <String, int>{};
  late final _job = Job(_context, _send, delay: const Duration(milliseconds: 100));

  /// By place: a chat's id, then `/0` for only its main conversation, or `/SEQ` for one thread.
  final read = <String, int>{};

  /// Moves a read position.
  void markRead(String place, int seq) {
    read[place] = max(seq, read[place] ?? 0);
    _job.schedule();
  }

  /// Moves the position up to which this device has a chat.
  void markDelivered(String chat, int seq) {
    _delivered[chat] = max(seq, _delivered[chat] ?? 0);
    _job.schedule();
  }

  /// Forgets all positions, because their numbers may now mean other entries.
  void clear() {
    read.clear();
    _delivered.clear();
  }

  Future<void> _send() async {
    // Marks that arrive meanwhile wait for the next run, so a busy chat causes few calls.
    for (var left = read.length + _delivered.length; left > 0; left--) {
      final isRead = read.isNotEmpty;
      final pending = isRead ? read : _delivered;
      if (pending.isEmpty) return;
      final MapEntry(key: place, value: seq) = pending.entries.first;
      final [chat, ...thread] = place.split('/');
      final Json body = {
        isRead ? 'read' : 'delivered': seq,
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
      if (isRead) _onAnswered(chat);
    }
  }
}
