import 'dart:convert';

import 'clock.dart';
import 'exception.dart';
import 'live.dart';
import 'nodes.dart';
import 'options.dart';
import 'types.dart';

/// The log-in of this device, and its tokens.
final class Account {
  /// Creates an account that needs [logIn] or [restore].
  Account(this._options, this._clock, this._nodes, this._assertion);

  /// A refresh token is valid for 30 days.
  static const _oldAge = Duration(days: 29);

  final Options _options;
  final Clock _clock;
  final Nodes _nodes;
  final Future<String> Function()? _assertion;
  Json _login = {};
  Future<void>? _refreshing;
  Future<void>? _saving;
  bool _isClosed = false;

  /// The cluster has refused the refresh token.
  final ended = Event<RookeryException>();

  /// The id of the user.
  String get user => _login['user'] as String;

  /// The id of the device.
  String get device => _login['device'] as String;

  /// The token for requests.
  String get token => _login['token'] as String;

  /// Tells this log-in from earlier ones, which may have been in another cluster.
  String get id => _login['id'] as String;

  /// Whether half of the token's lifetime has passed.
  bool get needsRefresh =>
      _clock.local > (_login.integer('refreshed') + _login.integer('expires') - _clock.offset) / 2;

  /// Begins a log-in with these credentials, or with an assertion.
  Future<void> logIn(Json credentials) async {
    final body = {...credentials, 'assertion': await _assertion?.call()}.compact;
    final answer = await _nodes.call('POST', '/v1/sessions', body: body);
    _nodes.prefer([answer.object('gateway')?.string('url')].nonNulls);
    await _save({
      ...answer.only(['user', 'device']),
      'id': _clock.newId()
    }, answer);
  }

  /// Continues the log-in that `Options.saveLogin` got.
  void restore(String saved) {
    try {
      if (jsonDecode(saved)
          case {'user': String _, 'device': String _, 'id': String _, 'token': String _} &&
              final Json login) {
        _login = login;
        return;
      }
      throw const FormatException('it lacks a field');
    } on FormatException catch (error) {
      throw RookeryException('logged_out', 'the saved log-in is damaged: ${error.message}');
    }
  }

  /// Renews the tokens. A refresh token works once, so callers share one request.
  Future<void> refresh() => _refreshing ??= _renew().whenComplete(() => _refreshing = null);

  /// Runs [request], and once more with a new token if the cluster refuses the present one.
  Future<T> authorized<T>(Future<T> Function(String token) request) async {
    final used = token;
    try {
      return await request(used);
    } on RookeryException catch (error) {
      if (!refusesToken(error) || _isClosed) rethrow;
      if (token == used) await refresh();
      return request(token);
    }
  }

  /// Saves no more tokens, because another client may continue the log-in from now on.
  Future<void> close() async {
    _isClosed = true;
    // The refresh that saves gets the failure.
    await _saving?.then<void>((_) {}, onError: (Object _) {});
  }

  /// Whether [error] is about the token, and not about the request.
  static bool refusesToken(RookeryException error) =>
      error.code == 'token_expired' || error.code == 'unauthenticated';

  Future<void> _renew() async {
    try {
      final body = _login.only(['refresh']);
      await _save(_login, await _nodes.call('POST', '/v1/sessions/refresh', body: body));
    } on RookeryException catch (error) {
      if (!refusesToken(error)) rethrow;
      if (await _replaceOldLogIn()) return;
      ended.emit(error);
      throw RookeryException('logged_out', error.message);
    }
  }

  /// A younger token was revoked, and a new log-in would undo a log-out or an account's deletion.
  Future<bool> _replaceOldLogIn() async {
    final age = Duration(milliseconds: _clock.local - _login.integer('refreshed'));
    if (_assertion == null || age < _oldAge) return false;
    final body = {'assertion': await _assertion(), 'device': device};
    final answer = await _nodes.call('POST', '/v1/sessions', body: body);
    if (answer['user'] != user) return false;
    await _save({
      ...answer.only(['user', 'device']),
      'id': _clock.newId()
    }, answer);
    return true;
  }

  /// If saving fails, the new tokens stay unused, so the cluster still accepts the saved ones.
  Future<void> _save(Json login, Json answer) async {
    if (_isClosed) throw RookeryException('closed', 'the client is closed');
    if (answer['token'] is! String) throw RookeryException.offline('the answer has no token');
    final next = {
      ...login,
      ...answer.only(['token', 'refresh', 'expires']),
      'refreshed': _clock.local,
    };
    await (_saving = Future.sync(() => _options.saveLogin?.call(jsonEncode(next))));
    _login = next;
  }
}
