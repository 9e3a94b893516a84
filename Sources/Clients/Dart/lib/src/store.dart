import 'dart:convert';

import 'exception.dart';
import 'types.dart';

/// Keeps strings across restarts. Keys have only `a-z`, digits and `-`.
abstract interface class Store {
  /// Lists all keys.
  Future<List<String>> keys();

  /// Returns null if there is no such key.
  Future<String?> read(String key);

  /// Replaces a value as a whole, and completes when it would survive a crash.
  Future<void> write(String key, String value);

  /// Removes a key, if it exists.
  Future<void> remove(String key);
}

/// A [Store] that ends with the process.
final class MemoryStore implements Store {
  final _values = <String, String>{};

  @override
  Future<List<String>> keys() async => [..._values.keys];

  @override
  Future<String?> read(String key) async => _values[key];

  @override
  Future<void> write(String key, String value) async => _values[key] = value;

  @override
  Future<void> remove(String key) async => _values.remove(key);
}

/// One user's part of a [Store]. Values have a version and a checksum, and writes keep their order.
final class UserStore {
  /// The function gets the failures of reads.
  UserStore(this._store, String user, this._report) : _prefix = 'rookery-$user-';

  final Store _store;
  final String _prefix;
  final void Function(Object error) _report;
  Future<void> _writes = Future.value();

  /// Completes when all earlier writes have ended.
  Future<void> get idle => _writes;

  /// Lists the user's keys.
  Future<List<String>> keys() => _inTurn('the keys', () async {
        final own = (await _store.keys()).where((key) => key.startsWith(_prefix));
        return [for (final key in own) key.substring(_prefix.length)];
      });

  /// Returns null for a value that is missing. A damaged one is reported, and left as it is.
  Future<Json?> read(String key) async {
    try {
      final text = await _store.read('$_prefix$key');
      if (text == null) return null;
      final start = text.indexOf('\n') + 1;
      final json = text.substring(start);
      if (text.substring(0, start) == _header(json)) return jsonDecode(json) as Json;
      throw const FormatException('it is damaged, or from a later release');
    } on Exception catch (error) {
      _report(RookeryException('store', 'cannot read $_prefix$key: $error'));
      return null;
    }
  }

  /// Stores [value] as it is now.
  Future<void> write(String key, Json value) {
    final json = jsonEncode(value);
    return _inTurn(key, () => _store.write('$_prefix$key', '${_header(json)}$json'));
  }

  /// Like [write], but a failure removes the old value, which may have deleted texts.
  Future<void> cache(String key, Json value) async {
    try {
      await write(key, value);
    } on RookeryException {
      await remove(key);
      rethrow;
    }
  }

  /// Removes a value.
  Future<void> remove(String key) => _inTurn(key, () => _store.remove('$_prefix$key'));

  /// Erases all values of the other users who have the key [mark].
  Future<void> eraseOthersWith(String mark) => _inTurn('the values of other users', () async {
        final (keys, pattern) = (await _store.keys(), RegExp('^(rookery-[0-9]+-)$mark\$'));
        for (final prefix in keys.map((key) => pattern.firstMatch(key)?[1]).nonNulls) {
          if (prefix == _prefix) continue;
          for (final key in keys.where((key) => key.startsWith(prefix) && key != '$prefix$mark')) {
            await _store.remove(key);
          }
          // The mark goes last, so that the next call finishes an interrupted one.
          await _store.remove('$prefix$mark');
        }
      });

  Future<T> _inTurn<T>(String what, Future<T> Function() work) {
    final result = _writes
        .then((_) => work())
        .onError<Exception>((error, _) => throw RookeryException('store', '$what: $error'));
    // The caller gets the failure, and the next write goes on.
    _writes = result.then<void>((_) {}, onError: (Object _) {});
    return result;
  }

  /// The version and a checksum, whose steps stay below 2^53 for JavaScript.
  static String _header(String json) {
    var sum = 0;
    for (var index = 0; index < json.length; index++) {
      sum = (sum * 65599 + json.codeUnitAt(index)) & 0x7fffffff;
    }
    return '1 $sum\n';
  }
}
