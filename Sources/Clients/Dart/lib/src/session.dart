import 'dart:async';
import 'dart:collection';
import 'dart:convert';
import 'dart:math';

import 'exception.dart';
import 'transport.dart';
import 'types.dart';

/// One WebSocket to one node: requests, their pace, and the deadlines that find a dead line.
final class Session {
  /// The callbacks get the frames that answer no request, and the end of the session.
  Session(this.url, {required this.onFrame, required this.onClosed});

  static const _welcomeTimeout = Duration(seconds: 5);
  static const _pongTimeout = Duration(seconds: 10);
  static const _answerTimeout = Duration(seconds: 60);

  /// How long a request may meet silence before a ping tests the line.
  static const _silence = Duration(seconds: 2);
  static const _waitingMaximum = 1000;

  /// The address of the node.
  final String url;

  /// Gets the frames that answer no request.
  final void Function(Session session, Json frame) onFrame;

  /// Gets the end of the session, with the node's close code.
  final void Function(Session session, int? code) onClosed;

  final _answers = <int, Completer<Json>>{};
  final _waiting = Queue<String>();
  late final TransportSocket _socket;
  Timer? _deadline, _probe, _refill;
  RookeryException? _refusal;
  int _lastId = 1, _lastPush = 0, _credit = 0, _burst = 0;
  Duration _interval = Duration.zero;

  /// Whether the session has ended.
  bool isClosed = false;

  /// Whether the session is open, and no frame waits for the rate limit.
  bool get isClear => !isClosed && _waiting.isEmpty;

  /// Connects, and completes with the `welcome` frame.
  Future<Json> open(Transport transport, Json hello) async {
    final answer = _answers[1] = Completer();
    _socket = transport.connect(Uri.parse('$url/v1/socket'), onText: _receive, onClosed: close);
    _deadline = Timer(_welcomeTimeout, close);
    _socket.send(jsonEncode({...hello, 'op': 'hello', 'id': 1}));
    final welcome = await answer.future;
    final limits = welcome.object('limits') ?? {};
    final rate = limits.integer('messages_per_second');
    // A little below the node's limit, which also counts pings.
    if (rate > 0) _interval = Duration(microseconds: 1100000 ~/ rate);
    _credit = _burst = max(limits.integer('messages_burst') * 3 ~/ 4, 1);
    return welcome;
  }

  /// Completes with `ok`, or throws the error.
  Future<Json> request(Json frame) async {
    if (isClosed) throw RookeryException.offline('the connection was lost');
    final id = ++_lastId;
    _waiting.add(jsonEncode({...frame, 'id': id}));
    final answer = _answers[id] = Completer();
    _flush();
    _probe ??= Timer(_silence, ping);
    final timeout = Timer(_answerTimeout, close);
    return answer.future.whenComplete(timeout.cancel);
  }

  /// Sends a frame that has no answer. It is dropped if too many frames wait.
  void notify(Json frame) {
    if (_waiting.length < _waitingMaximum) _waiting.add(jsonEncode(frame));
    _flush();
  }

  /// Closes the session unless a frame arrives in time.
  void ping({bool? front}) {
    if (isClosed) return;
    _socket.send(jsonEncode({'op': 'ping', 'push': _lastPush, 'front': front}.compact));
    _deadline ??= Timer(_pongTimeout, close);
  }

  /// Ends the session at once, and fails its requests.
  void close([int? code, Object? error]) {
    if (isClosed) return;
    isClosed = true;
    _clearDeadlines();
    _refill?.cancel();
    _socket.close();
    final failure = error is RookeryException ? error : RookeryException.offline('$url: no answer');
    for (final answer in _answers.values) {
      answer.completeError(_refusal ?? failure);
    }
    _answers.clear();
    onClosed(this, code);
  }

  void _flush() {
    if (isClosed) return;
    final isPaced = _interval > Duration.zero;
    while (_waiting.isNotEmpty && (!isPaced || _credit > 0)) {
      _credit--;
      _socket.send(_waiting.removeFirst());
    }
    if (!isPaced || _credit >= _burst) return;
    _refill ??= Timer(_interval, () {
      _refill = null;
      _credit++;
      _flush();
    });
  }

  void _receive(String text) {
    if (isClosed) return;
    final Object? frame;
    try {
      frame = jsonDecode(text);
    } on FormatException {
      return close(null, RookeryException.offline('$url: a frame is not JSON'));
    }
    if (frame is! Json) return;
    final (id, isError) = (frame['id'], frame['op'] == 'error');
    final isGreeting = _answers.containsKey(1);
    if (isGreeting && frame['op'] != 'welcome') {
      // The close code that follows tells whether the account is disabled.
      if (isError) _refusal = RookeryException.fromJson(frame);
      return;
    }
    _clearDeadlines();
    if (frame['push'] case final int push) _lastPush = push;
    if (id == null || !(isError || isGreeting || frame['op'] == 'ok')) return onFrame(this, frame);
    if (!isError) return _answers.remove(id)?.complete(frame);
    final error = RookeryException.fromJson(frame);
    _answers.remove(id)?.completeError(error);
    if (error.retry == 'elsewhere' || error.retry == 'reconnect') close();
  }

  void _clearDeadlines() {
    _deadline?.cancel();
    _probe?.cancel();
    _deadline = _probe = null;
  }
}
