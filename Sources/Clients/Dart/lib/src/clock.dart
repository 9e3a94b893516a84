import 'dart:math';

import 'options.dart';

/// The cluster's time, and the ids and delays that depend on time and chance.
final class Clock {
  /// Begins with the device's time.
  Clock(this._options);

  final Options _options;

  /// The cluster's time minus the device's, in milliseconds.
  int offset = 0;

  /// The device's time in milliseconds since 1970.
  int get local => _options.clock().millisecondsSinceEpoch;

  /// The cluster's time in milliseconds since 1970.
  int get now => local + offset;
  set now(int time) => offset = time - local;

  /// A UUID of version 7. It is built as text, because JavaScript shifts only 32 bits.
  String newId() {
    final random = _options.random;
    String digits(int count) =>
        [for (var i = 0; i < count; i++) random.nextInt(16).toRadixString(16)].join();
    final time = max(now, 0).toRadixString(16).padLeft(12, '0');
    final variant = '89ab'[random.nextInt(4)];
    return '${time.substring(0, 8)}-${time.substring(8)}-7${digits(3)}-$variant${digits(3)}'
        '-${digits(12)}';
  }

  /// A random delay, whose limit doubles with each of the [failures] up to 10 seconds.
  Duration backoff(int failures) {
    final limit = min(250 * pow(2, min(failures, 6)).toInt(), 10000);
    return Duration(milliseconds: limit ~/ 4 + _options.random.nextInt(limit * 3 ~/ 4));
  }
}
