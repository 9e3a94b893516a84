import 'dart:typed_data';

/// The status and the body of an HTTP answer.
typedef TransportAnswer = ({int status, Uint8List body});

/// Makes HTTP requests and WebSockets. With TLS, it must check the certificate.
abstract interface class Transport {
  /// Makes one request, and follows no redirect.
  ///
  /// Throws a `RookeryException` if there is no answer, or none within [timeout].
  Future<TransportAnswer> request(
    String method,
    Uri url, {
    required Map<String, String> headers,
    required Duration timeout,
    Uint8List? body,
  });

  /// Begins to open a WebSocket with the subprotocol `rookery.v1`, and returns at once.
  ///
  /// [url] has the scheme `http` or `https`. [onText] gets each text message. [onClosed] is called
  /// when the socket fails or the node closes it. Neither is called before this has returned.
  TransportSocket connect(
    Uri url, {
    required void Function(String text) onText,
    required void Function(int? code, Object? error) onClosed,
  });
}

/// A WebSocket, which may still be connecting. No method waits for the network.
abstract interface class TransportSocket {
  /// Sends a text message as soon as the socket is open.
  void send(String text);

  /// Frees the connection, also during its handshake or on a dead line.
  void close();
}
