import 'dart:convert';
import 'dart:typed_data';

import 'clock.dart';
import 'exception.dart';
import 'options.dart';
import 'transport.dart';
import 'types.dart';

/// The addresses of the cluster, and HTTP requests to the first one that answers.
final class Nodes {
  /// Begins with the addresses of the options.
  Nodes(this._options, this._clock) : _given = [..._options.urls.map(_trimmed)] {
    _order = [..._given];
  }

  static const _learnedMaximum = 8;
  static const _roundsMaximum = 6;
  static const _delayMaximum = Duration(seconds: 10);

  final Options _options;
  final Clock _clock;
  final List<String> _given;
  late List<String> _order;

  /// The nodes on other machines that have taken plain text from this one.
  final _trusting = <String>{};

  /// The addresses in the order in which to try them.
  List<String> get all => _order;

  /// Puts addresses first, and returns those that may be used.
  List<String> prefer(Iterable<String> urls) {
    final usable = [...urls.map(Uri.tryParse).nonNulls.where(_mayUse).map(_trimmed)];
    _order = [
      ...{
        ...{...usable, ..._order}.take(_learnedMaximum),
        ..._given
      },
    ];
    return usable;
  }

  /// Puts an address last.
  void avoid(String url) => _order = [..._order.where((other) => other != url), url];

  /// Like [request], with JSON in both directions.
  Future<Json> call(String method, String path, {Json? body, String? token, String? key}) async {
    final headers = {
      if (body != null) 'Content-Type': 'application/json',
      if (token != null) 'Authorization': 'Bearer $token',
      if (key != null) 'Idempotency-Key': key,
    };
    final bytes = body == null ? null : utf8.encode(jsonEncode(body));
    return decode((await request(method, path, headers, body: bytes)).body);
  }

  /// Returns a successful answer. It gives up at once if no node answers, and after
  /// some rounds if the nodes only ask for a retry.
  Future<TransportAnswer> request(
    String method,
    String path,
    Map<String, String> headers, {
    Uint8List? body,
    Duration timeout = const Duration(seconds: 10),
  }) async {
    for (var round = 1;; round++) {
      RookeryException? refusal, silence;
      for (final url in all) {
        try {
          await _checkPlainText(url, timeout);
          final (:status, body: answer) = await _options.transport.request(
            method,
            Uri.parse('$url$path'),
            headers: headers,
            timeout: timeout,
            body: body,
          );
          if (status >= 200 && status < 300) return (status: status, body: answer);
          throw _refusal(url, status, answer);
        } on RookeryException catch (error) {
          if (!error.isTemporary) rethrow;
          if (error.code == 'offline' || error.code == 'certificate') {
            if (silence?.code != 'certificate') silence = error;
          } else {
            refusal = error;
          }
          if (error.code == 'rate_limited') break;
          avoid(url);
        }
      }
      if (refusal == null) throw silence!;
      if (round == _roundsMaximum || refusal.after > _delayMaximum) throw refusal;
      await Future<void>.delayed(refusal.after + _clock.backoff(round));
    }
  }

  /// A node refuses plain text only after the network has seen the request. So this provokes that
  /// refusal with a request that has neither a password nor a token.
  Future<void> _checkPlainText(String node, Duration timeout) async {
    final url = Uri.parse('$node/v1/logins');
    if (url.isScheme('https') || _isLoopback(url) || _trusting.contains(node)) return;
    final answer = await _options.transport.request('GET', url, headers: {}, timeout: timeout);
    if (answer.status != 200) {
      throw RookeryException.offline(_refusal(node, answer.status, answer.body).message);
    }
    _trusting.add(node);
  }

  /// Decodes the body of an answer. A hotspot's log-in page counts as no answer.
  static Json decode(Uint8List body) =>
      (body.isEmpty ? {} : _object(body)) ??
      (throw RookeryException.offline('the answer is not from a node'));

  static Json? _object(Uint8List body) {
    try {
      final value = jsonDecode(utf8.decode(body));
      return value is Json ? value : null;
    } on FormatException {
      return null;
    }
  }

  static RookeryException _refusal(String url, int status, Uint8List body) =>
      switch (_object(body)) {
        {'code': String _, 'retry': String _} && final error => RookeryException.fromJson(error),
        _ => RookeryException.offline('$url: status $status, which is not from a node'),
      };

  /// Nodes name each other by their own addresses, also to a client that came through a tunnel.
  /// Its token must not then cross the network in plain text.
  bool _mayUse(Uri url) {
    final given = _options.urls;
    if (url.scheme != given.first.scheme || url.host.isEmpty) return false;
    return url.isScheme('https') || _isLoopback(url) || !given.every(_isLoopback);
  }

  static bool _isLoopback(Uri url) => RegExp(r'^(localhost|::1|127(\.\d+){3})$').hasMatch(url.host);

  static String _trimmed(Uri url) => '${url.origin}${url.path.replaceFirst(RegExp(r'/+$'), '')}';
}
