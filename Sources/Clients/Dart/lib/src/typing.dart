import 'dart:async';

import 'context.dart';
import 'live.dart';
import 'types.dart';

/// Who is typing: the users' ids, by the id of their chat.
final class Typing implements Live<Map<String, Set<String>>> {
  /// Apps use `Rookery.typing`.
  Typing(this._context, Event<String> sending) {
    sending.listen(_endByMessage);
    _context.onFrame('typing', (frame) {
      _set((frame['chat'] as String, frame['user'] as String), isOn: frame.flag('on'));
    });
    _context.onFrame('entry', (frame) {
      final entry = Entry(frame);
      if (entry.isMessage) _set((entry.chat, entry.from), isOn: false);
    });
    _context.ended.listen((_) => _typists.values.forEach((timer) => timer.cancel()));
  }

  static const _repeatMilliseconds = 3000;
  static const _lifetime = Duration(seconds: 6);

  /// A message can overtake a `typing` frame that was sent less than this long before it.
  static const _overtakingMilliseconds = 500;

  final Context _context;
  final _typists = <(String, String), Timer>{};

  /// When this device last said that the user types, by chat.
  final _announced = <String, int>{};
  late final _state = _context.live<Map<String, Set<String>>>(() {
    final chats = <String, Set<String>>{};
    for (final (chat, user) in _typists.keys) {
      chats[chat] = Set.unmodifiable({...?chats[chat], user});
    }
    return Map.unmodifiable(chats);
  });

  @override
  Map<String, Set<String>> get value => _state.value;

  @override
  Stream<Map<String, Set<String>>> get changes => _state.changes;

  /// Says that the user types in [chat]. Call it at each key; it sends few frames.
  void start(String chat) {
    final now = _context.clock.local;
    if ((now - (_announced[chat] ?? 0)).abs() < _repeatMilliseconds) return;
    _announced[chat] = now;
    _context.connection.session?.notify({'op': 'typing', 'chat': chat, 'on': true});
  }

  /// Says that the user has emptied the input. Sending a message needs no such call.
  void stop(String chat) {
    if (_announced.remove(chat) == null) return;
    _context.connection.session?.notify({'op': 'typing', 'chat': chat, 'on': false});
  }

  /// A message ends typing without a frame, unless it may arrive before the last `on: true`.
  void _endByMessage(String chat) {
    final age = _context.clock.local - (_announced[chat] ?? 0);
    if (age.abs() < _overtakingMilliseconds) stop(chat);
    _announced.remove(chat);
  }

  void _set((String, String) typist, {required bool isOn}) {
    final earlier = _typists.remove(typist)?..cancel();
    if (isOn) _typists[typist] = Timer(_lifetime, () => _set(typist, isOn: false));
    if (isOn != (earlier != null)) _state.invalidate();
  }
}
