import 'dart:async';

import 'account.dart';
import 'clock.dart';
import 'exception.dart';
import 'live.dart';
import 'nodes.dart';
import 'options.dart';
import 'session.dart';
import 'types.dart';

/// What a client's connection is doing.
enum Phase {
  /// It looks for a node, and never gives up.
  connecting,

  /// It has a session.
  online,

  /// The app has called `pause`.
  paused,

  /// The log-in has ended. The app must log in again.
  loggedOut,

  /// The app has called `close`.
  closed,
}

/// The [Phase] of a connection, and why its last attempt failed or its log-in ended.
typedef Status = ({Phase phase, RookeryException? error});

/// Keeps one session open, on any node that answers.
final class Connection {
  /// Creates a paused connection.
  Connection(this._options, this._clock, this._nodes, this._account);

  static const _closeDisabled = 4009;

  /// After a shorter session the client waits before the next one, so that it does not spin.
  static const _stableMilliseconds = 2000;

  final Options _options;
  final Clock _clock;
  final Nodes _nodes;
  final Account _account;
  Session? _session, _candidate;
  Timer? _next, _heartbeat;
  Status _status = (phase: Phase.paused, error: null);
  int _failures = 0, _since = 0;
  bool _isInFront = true;

  /// Rises with each search and each pause, so that an older search stops.
  int _search = 0;

  /// The status, for the app.
  late final status = Computed<Status>(() => _status);

  /// A session has begun, with this `welcome`.
  final began = Event<Json>();

  /// A frame that answers no request has arrived.
  final frames = Event<Json>();

  /// The open session.
  Session? get session => _session;

  /// Whether the client has closed or its log-in has ended.
  bool get isOver => _status.phase == Phase.closed || _status.phase == Phase.loggedOut;

  /// Whether the user counts as present while there is a session.
  bool get isInFront => _isInFront;
  set isInFront(bool value) {
    _isInFront = value;
    _session?.ping(front: value);
  }

  /// Connects at once, or tests the open session.
  void unpause() {
    if (isOver) return;
    if (_session case final session?) return session.ping(front: _isInFront);
    _failures = 0;
    _set(Phase.connecting);
    _searchAfter(Duration.zero);
  }

  /// Disconnects, and stops reconnecting.
  void stop(Phase phase, [RookeryException? error]) {
    if (isOver) return;
    _cancelSearch();
    _heartbeat?.cancel();
    final session = _session;
    _session = null;
    session
      ?..ping(front: false)
      ..close();
    _set(phase, error);
  }

  void _set(Phase phase, [RookeryException? error]) {
    _status = (phase: phase, error: error);
    status.invalidate();
  }

  void _cancelSearch() {
    _search++;
    _next?.cancel();
    _candidate?.close();
  }

  void _searchAfter(Duration delay, [List<String>? urls]) {
    _cancelSearch();
    final search = _search;
    _next = Timer(delay, () => unawaited(_tryAll(search, urls ?? _nodes.all)));
  }

  /// A session that is still open stays until another begins, because `goaway` is only advice.
  Future<void> _tryAll(int search, List<String> urls) async {
    for (final url in urls) {
      try {
        return await _account.authorized((token) => _try(search, url, token));
      } on Object catch (error) {
        // The app's `saveLogin` or `assertion` may have failed.
        if (error is! RookeryException) _options.onError(error);
        if (search != _search) return;
        _nodes.avoid(url);
        if (_session == null && error is RookeryException) _set(Phase.connecting, error);
      }
    }
    if (_session == null) _searchAfter(_clock.backoff(++_failures));
  }

  Future<void> _try(int search, String url, String token) async {
    if (search != _search) return;
    final early = <Json>[];
    final session = _candidate = Session(
      url,
      onFrame: (session, frame) => session == _session ? _receive(frame) : early.add(frame),
      onClosed: _closed,
    );
    final welcome = await session.open(_options.transport, {
      'token': token,
      'receipts': 'summary',
      if (_options.app case final app?) 'client': {'name': app.name, 'version': app.version},
    });
    if (session.isClosed) throw RookeryException.offline('$url closed the connection');
    _adopt(session, welcome);
    // These came with `welcome`, before this function went on.
    early.forEach(_receive);
  }

  void _adopt(Session session, Json welcome) {
    final previous = _session;
    _session = session;
    _candidate = null;
    previous?.close();
    _since = _clock.local;
    _nodes.prefer([session.url, ...welcome.list<String>('others')]);
    // Presence needs a `front` at least every 30 seconds.
    final period = Duration(milliseconds: welcome.integer('heartbeat_ms').clamp(100, 30000));
    _heartbeat?.cancel();
    _heartbeat = Timer.periodic(period, (_) => session.ping(front: _isInFront));
    _takeTime(welcome);
    if (_isInFront) session.ping(front: true);
    _set(Phase.online);
    began.emit(welcome);
  }

  /// Also keeps a valid token at hand for the next node. The next `pong` repeats a failed refresh.
  void _takeTime(Json frame) {
    _clock.now = frame.integer('time');
    if (!_account.needsRefresh) return;
    unawaited(
      _account.refresh().onError<Object>((error, _) {
        if (error is! RookeryException) _options.onError(error);
      }),
    );
  }

  void _receive(Json frame) {
    final session = _session;
    if (session == null) return;
    try {
      switch (frame['op']) {
        case 'pong':
          _takeTime(frame);
        case 'goaway':
          final named = _nodes.prefer([frame.string('url')].nonNulls);
          final others = [..._nodes.all.where((url) => url != session.url), session.url];
          final delay = Duration(milliseconds: frame.integer('after_ms'));
          _searchAfter(delay, named.isEmpty ? others : named);
        default:
          frames.emit(frame);
      }
    } on TypeError catch (error) {
      _options.onError(RookeryException('malformed', 'skipped a frame ${frame['op']}: $error'));
    }
  }

  void _closed(Session session, int? code) {
    if (code == _closeDisabled) {
      _account.ended.emit(RookeryException('not_allowed', 'the account is disabled'));
    }
    if (session != _session) return;
    _session = null;
    _heartbeat?.cancel();
    _nodes.avoid(session.url);
    _failures = _clock.local - _since > _stableMilliseconds ? 0 : _failures + 1;
    _set(Phase.connecting);
    _searchAfter(_clock.backoff(_failures));
  }
}
