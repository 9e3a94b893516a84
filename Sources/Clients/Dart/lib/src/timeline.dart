import 'context.dart';
import 'history.dart';
import 'live.dart';
import 'outbox.dart';
import 'types.dart';

/// What a [Timeline] shows at one moment.
final class TimelineState {
  TimelineState._(History history, Iterable<Unsent> waiting, String user)
      : entries = List.unmodifiable(history.run.entries),
        hasOlder = history.hasOlder,
        isLoaded = history.isLoaded,
        isRemoved = history.isRemoved {
    // An entry can arrive before its acknowledgement.
    late final arrived = {for (final entry in entries.where((e) => e.from == user)) entry.clientId};
    unsent = List.unmodifiable(waiting.where((message) => !arrived.contains(message.clientId)));
  }

  /// The messages and the events, such as joins, the oldest first.
  final List<Entry> entries;

  /// The messages among [entries], also deleted ones and replies in threads.
  late final List<Entry> messages = List.unmodifiable(entries.where((entry) => entry.isMessage));

  /// The user's messages that are not entries yet. Show them after [messages].
  late final List<Unsent> unsent;

  /// Whether [Timeline.loadOlder] may find more.
  final bool hasOlder;

  /// Whether [entries] has been filled, from the store or the cluster.
  final bool isLoaded;

  /// Whether the user is not in the chat, or it was deleted.
  final bool isRemoved;
}

/// The newest part of a chat or a thread, which stays current until [close].
///
/// New entries displace the oldest ones beyond 200. Each [loadOlder] makes room for more.
final class Timeline implements Live<TimelineState> {
  /// Apps use `Rookery.open` or `Rookery.openThread`.
  Timeline(Context context, this._histories, Sender sender, this.chat, this.thread)
      : _history = _histories.open(chat, thread) {
    _state = Computed(() {
      _accepted.removeWhere((_, seq) => seq <= _history.run.through || _history.isRemoved);
      final waiting = [..._accepted.keys, ...sender.of(chat)].where(_belongs);
      return TimelineState._(_history, waiting, context.user);
    });
    _subscriptions = [
      _history.changed.listen((_) => _state.invalidate()),
      sender.changed.listen((changed) => changed == chat ? _state.invalidate() : null),
      sender.accepted.listen((sent) {
        if (_belongs(sent.message) && sent.seq > _history.run.through) {
          _accepted[sent.message] = sent.seq;
        }
      }),
      context.ended.listen((_) => close()),
    ];
  }

  final Histories _histories;
  final History _history;

  /// The messages that the cluster has stored, until their entries arrive.
  final _accepted = <Unsent, int>{};
  late final Computed<TimelineState> _state;
  late final List<void Function()> _subscriptions;

  /// The id of the chat.
  final String chat;

  /// The `seq` of the thread's first message, if this has only the replies to it.
  final int? thread;

  @override
  TimelineState get value => _state.value;

  @override
  Stream<TimelineState> get changes => _state.changes;

  /// Adds a page of earlier entries. It needs a connection.
  Future<void> loadOlder() => _history.loadOlder();

  /// Stops following the chat, and ends [changes].
  void close() {
    if (_subscriptions.isEmpty) return;
    for (final unlisten in _subscriptions) {
      unlisten();
    }
    _subscriptions.clear();
    _state.close();
    _histories.close(_history);
  }

  bool _belongs(Unsent message) =>
      message.chat == chat && message.op == 'send' && (thread == null || message.thread == thread);
}
