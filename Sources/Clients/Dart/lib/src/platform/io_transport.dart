import 'dart:async';
import 'dart:convert';
import 'dart:io';
import 'dart:math';
import 'dart:typed_data';

import '../exception.dart';
import '../transport.dart';
import 'attempt.dart';

/// The default [Transport], on `dart:io`.
final class IoTransport implements Transport {
  /// Trusts the authorities of [context], or else those of the system.
  const IoTransport({this.context});

  static const _answerBytesMaximum = 16 * 1024 * 1024;

  /// The authorities to trust. On Android, Dart ignores those that the user has installed.
  final SecurityContext? context;

  @override
  Future<TransportAnswer> request(
    String method,
    Uri url, {
    required Map<String, String> headers,
    required Duration timeout,
    Uint8List? body,
  }) async {
    final attempt = Attempt(context);
    Future<TransportAnswer> exchange() async {
      final request = await attempt.open(method, url, headers);
      if (body != null) (request..contentLength = body.length).add(body);
      final response = await request.close();
      final bytes = BytesBuilder(copy: false);
      await for (final part in response) {
        bytes.add(part);
        if (bytes.length > _answerBytesMaximum) throw const HttpException('the answer is too long');
      }
      return (status: response.statusCode, body: bytes.takeBytes());
    }

    try {
      return await exchange().timeout(timeout);
    } on Exception catch (error) {
      throw _failure(url, error);
    } finally {
      attempt.abort();
    }
  }

  @override
  TransportSocket connect(
    Uri url, {
    required void Function(String text) onText,
    required void Function(int? code, Object? error) onClosed,
  }) {
    final socket = _Socket(Attempt(context));
    unawaited(
      socket
          .run(url, onText)
          .then((code) => onClosed(code, null))
          .onError<Object>((error, _) => onClosed(null, _failure(url, error))),
    );
    return socket;
  }
}

RookeryException _failure(Uri url, Object error) => error is TlsException &&
        '$error'.contains('CERTIFICATE_VERIFY_FAILED')
    ? RookeryException('certificate', '${url.origin} is not trusted: $error', retry: 'elsewhere')
    : RookeryException.offline('${url.origin}: $error');

final class _Socket implements TransportSocket {
  _Socket(this._attempt);

  /// The time for the last frames to leave. On a dead line, `WebSocket.close` may never end.
  static const _linger = Duration(milliseconds: 500);

  final Attempt _attempt;
  final _waiting = <String>[];
  WebSocket? _socket;
  bool _isClosed = false;

  /// Completes with the close code. The upgrade is done here, because `WebSocket.connect` would
  /// follow redirects.
  Future<int?> run(Uri url, void Function(String text) onText) async {
    final random = Random.secure();
    final request = await _attempt.open('GET', url, {
      'Connection': 'Upgrade',
      'Upgrade': 'websocket',
      'Sec-WebSocket-Version': '13',
      'Sec-WebSocket-Key': base64.encode([for (var i = 0; i < 16; i++) random.nextInt(256)]),
      'Sec-WebSocket-Protocol': 'rookery.v1',
    });
    final response = await request.close();
    if (response.statusCode != HttpStatus.switchingProtocols) {
      throw WebSocketException('the upgrade got status ${response.statusCode}');
    }
    final line = await response.detachSocket();
    if (_isClosed) return null;
    final socket = _socket = WebSocket.fromUpgradedSocket(
      line,
      serverSide: false,
      compression: CompressionOptions.compressionOff,
    );
    _waiting.forEach(socket.add);
    await for (final message in socket) {
      if (message is String) onText(message);
    }
    return socket.closeCode;
  }

  @override
  void send(String text) {
    final socket = _socket;
    if (socket == null) return _waiting.add(text);
    if (!_isClosed && socket.readyState == WebSocket.open) socket.add(text);
  }

  @override
  void close() {
    if (_isClosed) return;
    _isClosed = true;
    final socket = _socket;
    if (socket == null) return _attempt.abort();
    socket.close(WebSocketStatus.normalClosure).ignore();
    Timer(_linger, _attempt.abort);
  }
}
