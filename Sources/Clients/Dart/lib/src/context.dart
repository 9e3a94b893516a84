import 'dart:async';

import 'account.dart';
import 'clock.dart';
import 'connection.dart';
import 'exception.dart';
import 'live.dart';
import 'nodes.dart';
import 'options.dart';
import 'store.dart';
import 'types.dart';

/// What all parts of one client share.
final class Context {
  /// Creates the parts that need no user.
  Context(this.options, Future<String> Function()? assertion) : clock = Clock(options) {
    nodes = Nodes(options, clock);
    account = Account(options, clock, nodes, assertion);
    connection = Connection(options, clock, nodes, account);
  }

  static const _attemptsMaximum = 6;
  static const _delayMaximum = Duration(seconds: 10);

  /// The app's choices.
  final Options options;

  /// The cluster's time.
  final Clock clock;

  /// The cluster's addresses.
  late final Nodes nodes;

  /// The log-in.
  late final Account account;

  /// The WebSocket.
  late final Connection connection;

  /// The user's stored data.
  late final store = UserStore(options.store, account.user, options.onError);

  /// The client has ended, so timers and streams must end too.
  final ended = Event<void>();

  /// The app may be suspended or end now, so delayed writes must begin.
  final suspending = Event<void>();

  /// The `limits` of the last `welcome`.
  Json limits = {};

  /// The id of the user.
  String get user => account.user;

  /// Whether there is a session.
  bool get isOnline => connection.session != null;

  /// Throws if the client has ended.
  void expectRunning() {
    if (!connection.isOver) return;
    throw connection.status.value.phase == Phase.closed
        ? RookeryException('closed', 'the client is closed')
        : RookeryException('logged_out', 'the log-in has ended');
  }

  /// Creates state for the app, whose stream ends with the client.
  Computed<T> live<T extends Object>(T Function() compute) {
    final value = Computed(compute);
    connection.isOver ? value.close() : ended.listen((_) => value.close());
    return value;
  }

  /// Listens to the frames with this [op].
  void Function() onFrame(String op, void Function(Json frame) listener) =>
      connection.frames.listen((frame) => frame['op'] == op ? listener(frame) : null);

  /// Sends a request once, over the open session.
  Future<Json> request(Json frame) async {
    final session = connection.session ?? (throw RookeryException.offline('no connection'));
    final answer = await session.request(frame.compact);
    expectRunning();
    return answer;
  }

  /// Makes an HTTP call once, over the open session.
  Future<Json> callOnce(String method, String path, [Json? body, String? key]) async {
    final frame = {'op': 'call', 'method': method, 'path': path, 'body': body, 'key': key};
    return (await request(frame)).object('body') ?? {};
  }

  /// Makes an HTTP call, also without a session, and retries it for a while.
  Future<Json> call(String method, String path, [Json? body]) async {
    final key = method == 'POST' ? clock.newId() : null;
    for (var attempt = 1;; attempt++) {
      expectRunning();
      if (!isOnline) break;
      try {
        return await callOnce(method, path, body, key);
      } on RookeryException catch (error) {
        if (Account.refusesToken(error)) break;
        final isHopeless = attempt == _attemptsMaximum || error.after > _delayMaximum;
        if (!error.isTemporary || isHopeless) rethrow;
        await Future<void>.delayed(error.after + clock.backoff(attempt));
      }
    }
    return account.authorized(
      (token) => nodes.call(method, path, body: body, token: token, key: key),
    );
  }

  /// Reports the failure of work that nobody awaits, which would otherwise end the program.
  void background(Future<void> work) => unawaited(work.onError<Object>((e, _) => report(e)));

  /// Passes a failure to the app, unless it only says that the client has ended.
  void report(Object error) {
    final isEnd = error is RookeryException && const {'closed', 'logged_out'}.contains(error.code);
    if (!isEnd) options.onError(error);
  }
}

/// Work in the background that runs one at a time, and again after a temporary failure.
final class Job {
  /// The work begins the delay after [schedule], so that it covers a burst of changes.
  Job(this._context, this._work, {Duration delay = Duration.zero}) : _delay = delay;

  final Context _context;
  final Future<void> Function() _work;
  final Duration _delay;
  Timer? _timer;
  void Function()? _unlisten;
  bool _isRunning = false, _isDue = false;
  int _failures = 0;

  /// Asks for one more run.
  void schedule() {
    _isDue = true;
    if (!_isRunning && _timer == null) _startAfter(_delay);
  }

  /// Asks for a run without a delay.
  void hurry() {
    _isDue = true;
    if (!_isRunning) _startAfter(Duration.zero);
  }

  /// Forgets a run that has not begun.
  void cancel() {
    _timer?.cancel();
    _unlisten?.call();
    _timer = _unlisten = null;
    _isDue = false;
  }

  void _startAfter(Duration delay) {
    cancel();
    if (_context.connection.isOver) return;
    _timer = Timer(delay, () => unawaited(_run()));
    _unlisten = _context.ended.listen((_) => cancel());
  }

  Future<void> _run() async {
    cancel();
    _isRunning = true;
    try {
      await _work();
      _failures = 0;
    } on Object catch (error) {
      if (error is! RookeryException || !error.isTemporary) {
        _context.report(error);
      } else if (_context.isOnline) {
        // Without a session, the owner schedules the work when the next one begins.
        return _startAfter(error.after + _context.clock.backoff(_failures++));
      }
    } finally {
      _isRunning = false;
    }
    if (_isDue) _startAfter(_delay);
  }
}

/// Keeps a value in the store, at most a second behind.
final class Saver {
  /// The function returns the present value.
  Saver(this._context, this._key, this._value) {
    _unlisten = _context.suspending.listen((_) => _timer == null ? null : _save());
  }

  final Context _context;
  final String _key;
  final Json Function() _value;
  late final void Function() _unlisten;
  Timer? _timer;

  /// Says that the value has changed.
  void schedule() {
    if (!_context.connection.isOver) _timer ??= Timer(const Duration(seconds: 1), _save);
  }

  /// Removes the value for good.
  void erase() {
    _timer?.cancel();
    _unlisten();
    _context.background(_context.store.remove(_key));
  }

  void _save() {
    _timer?.cancel();
    _timer = null;
    _context.background(_context.store.cache(_key, _value()));
  }
}

/// Calls a function at the earliest of the times that it was given, by the cluster's clock.
final class Alarm {
  /// The function must [set] the times that are left.
  Alarm(this._context, this._ring) {
    _context.ended.listen((_) => _timer?.cancel());
    // A session corrects the clock, and timers stand still while a phone sleeps.
    _context.connection.status.changes.listen((_) => _check());
  }

  static const _sleepMillisecondsMaximum = 60000;

  final Context _context;
  final void Function() _ring;
  Timer? _timer;
  int? _time;

  /// Asks for a call at [time], unless that is 0.
  void set(int time) {
    if (time == 0 || (_time != null && _time! <= time)) return;
    _time = time;
    _sleep(time);
  }

  void _sleep(int time) {
    _timer?.cancel();
    if (_context.connection.isOver) return;
    final delay = (time - _context.clock.now).clamp(0, _sleepMillisecondsMaximum);
    _timer = Timer(Duration(milliseconds: delay), _check);
  }

  void _check() {
    final time = _time;
    if (time == null || _context.connection.isOver) return;
    if (time > _context.clock.now) return _sleep(time);
    _time = null;
    _ring();
  }
}
