// The transport and the folder, against servers of this test on loopback.
import 'dart:async';
import 'dart:io';

import 'package:rookery_client/rookery_client.dart';

import 'testing.dart';

const transport = IoTransport();

/// Completes when the client has closed a connection that never got an answer.
Future<void> expectClosed(String scheme, void Function(Uri url, Future<void> begun) use) async {
  final server = await ServerSocket.bind(InternetAddress.loopbackIPv4, 0);
  final begun = Completer<void>();
  use(Uri.parse('$scheme://127.0.0.1:${server.port}/'), begun.future);
  final socket = await server.first;
  await socket.forEach((_) => begun.isCompleted ? null : begun.complete()).timeout(patience);
  socket.destroy();
}

/// Makes a request that times out at [end]. On a busy machine, a real timeout could come first.
Future<TransportAnswer> requestUntil(Uri url, Future<void> end) {
  const timeout = Duration(days: 1);
  final timers = ZoneSpecification(createTimer: (_, parent, zone, delay, action) {
    final timer = parent.createTimer(zone, delay, action);
    if (delay == timeout) unawaited(end.then((_) => timer.cancel()).then((_) => zone.run(action)));
    return timer;
  });
  return runZoned(() => transport.request('GET', url, headers: {}, timeout: timeout),
      zoneSpecification: timers);
}

Future<void> main() => runTests({
      for (final scheme in ['http', 'https']) ...{
        'an unanswered $scheme handshake of a WebSocket is closed': () =>
            expectClosed(scheme, (url, begun) {
              final socket = transport.connect(url, onText: (_) {}, onClosed: (_, __) {});
              unawaited(begun.then((_) => socket.close()));
            }),
        'an unanswered $scheme request is closed': () async {
          late final Future<Object> code;
          await expectClosed(scheme, (url, begun) {
            code = requestUntil(url, begun)
                .then<Object>((answer) => answer.status)
                .onError<RookeryException>((error, _) => error.code);
          });
          expect(await code, 'offline');
        },
      },
      'a WebSocket whose other side never answers its close frame is closed': () async {
        final server = await HttpServer.bind(InternetAddress.loopbackIPv4, 0);
        final url = Uri.parse('http://127.0.0.1:${server.port}/');
        late final TransportSocket socket;
        socket = transport.connect(url, onText: (_) => socket.close(), onClosed: (_, __) {});
        final requests = StreamIterator(server);
        await requests.moveNext();
        final line = await requests.current.response.detachSocket(writeHeaders: false);
        line
          ..write(
              'HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n')
          ..add([0x81, 1, 0x61]);
        final bytes = await line.expand((part) => part).toList().timeout(patience);
        expect(bytes.first, 0x88);
        line.destroy();
        await server.close(force: true);
      },
      'a WebSocket can be closed at any step of its beginning': () async {
        final server = await ServerSocket.bind(InternetAddress.loopbackIPv4, 0);
        final url = Uri.parse('http://127.0.0.1:${server.port}/');
        final lines = <Socket>[];
        server.listen(lines.add);
        for (final step in [Future<void>.microtask, Future<void>.new]) {
          for (var count = 0; count < 30; count++) {
            final closed = Completer<void>();
            final socket =
                transport.connect(url, onText: (_) {}, onClosed: (_, __) => closed.complete());
            for (var left = count; left > 0; left--) {
              await step(() {});
            }
            socket.close();
            await closed.future.timeout(patience);
          }
        }
        await server.close();
        lines.forEach((line) => line.destroy());
      },
      'a folder replaces values, and removes what a crash has left': () async {
        final folder = await Directory.systemTemp.createTemp();
        final store = FolderStore('${folder.path}/new');
        expect([await store.keys(), await store.read('a')], [<String>[], null]);
        await store.write('a', 'first');
        await store.write('a', 'zweite Größe');
        await File('${store.path}/b.new').writeAsString('half');
        expect([
          (await store.keys())..sort(),
          await store.read('a')
        ], [
          ['a', 'b'],
          'zweite Größe'
        ]);
        await Future.wait(['a', 'b', 'c'].map(store.remove));
        expect(await Directory(store.path).list().length, 0);
        await folder.delete(recursive: true);
      },
    });
