import 'dart:async';
import 'dart:math';

import 'platform/io.dart' if (dart.library.js_interop) 'platform/web.dart';
import 'store.dart';
import 'transport.dart';

/// Where a client finds the cluster, and where it keeps its log-in and its data.
final class Options {
  /// Throws an [ArgumentError] unless [urls] are all `http` or all `https`.
  Options({
    required List<Uri> urls,
    Store? store,
    Transport? transport,
    this.saveLogin,
    this.onError = print,
    this.app,
    this.clock = DateTime.now,
    Random? random,
  })  : urls = List.unmodifiable(urls),
        store = store ?? MemoryStore(),
        transport = transport ?? defaultTransport(),
        random = random ?? Random.secure() {
    bool allHave(String scheme) => urls.every((url) => url.isScheme(scheme) && url.host != '');
    if (urls.isEmpty || !(allHave('http') || allHave('https'))) {
      throw ArgumentError.value(urls, 'urls', 'must be addresses, all http or all https');
    }
  }

  /// Nodes or proxies. The client learns of further nodes from the cluster.
  final List<Uri> urls;

  /// Keeps unsent messages, the list of chats and recent messages, but no tokens.
  final Store store;

  /// Makes the connections.
  final Transport transport;

  /// Gets each new log-in for `Rookery.resume`, and null when it has ended. Keep it secret.
  ///
  /// The client uses new tokens only after this has completed.
  final FutureOr<void> Function(String? login)? saveLogin;

  /// Gets the failures of work in the background, such as a damaged file. The client goes on.
  final void Function(Object error) onError;

  /// Appears in the user's list of devices.
  final ({String name, String version})? app;

  /// The device's clock. Tests can replace it.
  final DateTime Function() clock;

  /// The source of ids and delays. Tests can replace it.
  final Random random;
}
