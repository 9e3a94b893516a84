import 'dart:math';

import 'context.dart';
import 'exception.dart';
import 'live.dart';
import 'types.dart';

/// The positions of the other members of one chat, by their ids. It stays current until [close].
///
/// In a chat with more than 32 members, only the highest positions stay current, and only once the
/// user has written there.
final class Receipts implements Live<Map<String, Receipt>> {
  /// Apps use `Rookery.openReceipts`.
  Receipts(this._context, this.chat) {
    _subscriptions = [
      _context.connection.began.listen((_) => _job.schedule()),
      _context.onFrame('gap', (gap) => gap['chat'] == chat ? _job.schedule() : null),
      _context.onFrame('receipt', (receipt) => receipt['chat'] == chat ? _take(receipt) : null),
      _context.ended.listen((_) => close()),
    ];
    _job.schedule();
  }

  final Context _context;
  final _positions = <String, Receipt>{};
  late final _job = Job(_context, _fetch);
  late final _state = Computed<Map<String, Receipt>>(() => Map.unmodifiable(_positions));
  late final List<void Function()> _subscriptions;

  /// The id of the chat.
  final String chat;

  @override
  Map<String, Receipt> get value => _state.value;

  @override
  Stream<Map<String, Receipt>> get changes => _state.changes;

  /// Stops following the chat, and ends [changes].
  void close() {
    for (final unlisten in _subscriptions) {
      unlisten();
    }
    _job.cancel();
    _state.close();
  }

  Future<void> _fetch() async {
    try {
      final path = '/v1/chats/${Uri.encodeComponent(chat)}/receipts';
      (await _context.callOnce('GET', path)).list<Json>('receipts').forEach(_take);
    } on RookeryException catch (error) {
      if (error.code != 'not_found') rethrow;
      _positions.clear();
      _state.invalidate();
    }
  }

  void _take(Json receipt) {
    final user = receipt['user'] as String;
    final known = _positions[user]?.json ?? const {};
    _positions[user] = Receipt({
      for (final name in ['delivered', 'read'])
        name: max(known.integer(name), receipt.integer(name)),
    });
    _state.invalidate();
  }
}
