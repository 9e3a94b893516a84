import 'dart:async';
import 'dart:io';
import 'dart:typed_data';

/// One HTTP request on a connection of its own, which [abort] closes at any stage.
///
/// `Future.timeout` leaves a connection open. So does `HttpClient.close` during a TLS handshake,
/// and after an upgrade. So this class keeps the raw socket.
final class Attempt {
  /// Trusts the authorities of the context, or else those of the system.
  Attempt(this._context);

  final SecurityContext? _context;
  final _client = HttpClient()..findProxy = (_) => 'DIRECT';
  ConnectionTask<RawSocket>? _task;
  RawSocket? _raw;
  _Line? _line;
  bool _isAborted = false;

  /// Connects, and returns the request to complete.
  Future<HttpClientRequest> open(String method, Uri url, Map<String, String> headers) async {
    _client.connectionFactory =
        (_, __, ___) async => ConnectionTask.fromSocket(_connect(url), () => _task?.cancel());
    final request = await _client.openUrl(method, url);
    headers.forEach(request.headers.set);
    return request..followRedirects = false;
  }

  /// Closes the connection without waiting for the other side.
  void abort() {
    _isAborted = true;
    _task?.cancel();
    _client.close(force: true);
    _line?.destroy();
    _raw?.close().ignore();
  }

  Future<Socket> _connect(Uri url) async {
    final task = _task = await RawSocket.startConnect(url.host, url.port);
    if (_isAborted) task.cancel();
    final raw = _raw = await task.socket;
    if (_isAborted) {
      raw.close().ignore();
      throw const SocketException('the attempt was given up');
    }
    raw.setOption(SocketOption.tcpNoDelay, true);
    final isSecure = url.isScheme('https');
    return _line = _Line(
      isSecure ? await RawSecureSocket.secure(raw, host: url.host, context: _context) : raw,
    );
  }
}

/// The part of [Socket] that `HttpClient` and `WebSocket` use. The SDK has no public way to make
/// a [Socket] of a [RawSocket].
final class _Line extends Stream<Uint8List> implements Socket {
  _Line(this._raw) {
    _raw.listen(_handle, onError: _fail, onDone: destroy);
  }

  final RawSocket _raw;
  final _input = StreamController<Uint8List>();
  final _done = Completer<void>();
  Completer<void>? _writable;
  Future<void> _writes = Future.value();

  void _handle(RawSocketEvent event) {
    if (_done.isCompleted) return;
    if (event == RawSocketEvent.read) {
      if (_raw.read() case final bytes?) _input.add(bytes);
    } else if (event == RawSocketEvent.write) {
      _wake();
    } else {
      destroy();
    }
  }

  void _fail(Object error) {
    if (!_done.isCompleted) _input.addError(error);
    destroy();
  }

  void _wake() {
    _writable?.complete();
    _writable = null;
  }

  @override
  StreamSubscription<Uint8List> listen(
    void Function(Uint8List)? onData, {
    Function? onError,
    void Function()? onDone,
    bool? cancelOnError,
  }) =>
      _input.stream.listen(onData, onError: onError, onDone: onDone, cancelOnError: cancelOnError);

  @override
  void add(List<int> bytes) =>
      _writes = _writes.then((_) => _write(bytes)).onError<Object>((error, _) => _fail(error));

  /// Drops the bytes after the end of the connection, of which the reader learns.
  Future<void> _write(List<int> bytes) async {
    var offset = 0;
    while (!_done.isCompleted && (offset += _raw.write(bytes, offset)) < bytes.length) {
      _raw.writeEventsEnabled = true;
      await (_writable = Completer()).future;
    }
  }

  @override
  Future<void> addStream(Stream<List<int>> stream) => stream.forEach(add).then((_) => flush());

  @override
  Future<void> flush() => _writes;

  @override
  Future<void> close() async {
    await flush();
    if (!_done.isCompleted) _raw.shutdown(SocketDirection.send);
  }

  @override
  Future<void> get done => _done.future;

  @override
  void destroy() {
    if (_done.isCompleted) return;
    _done.complete();
    _wake();
    _raw.close().ignore();
    _input.close().ignore();
  }

  @override
  bool setOption(SocketOption option, bool enabled) => _raw.setOption(option, enabled);

  @override
  InternetAddress get address => _raw.address;

  @override
  int get port => _raw.port;

  @override
  InternetAddress get remoteAddress => _raw.remoteAddress;

  @override
  int get remotePort => _raw.remotePort;

  @override
  Never noSuchMethod(Invocation invocation) => throw UnsupportedError('${invocation.memberName}');
}
