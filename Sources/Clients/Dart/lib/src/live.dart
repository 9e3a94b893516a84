import 'dart:async';

import 'exception.dart';

/// State that changes: an immutable [value], and a stream of its successors.
abstract interface class Live<T> {
  /// The present state.
  T get value;

  /// A broadcast stream of each later state. It ends when the client does.
  Stream<T> get changes;
}

/// Waits for a state.
extension LiveWaiting<T> on Live<T> {
  /// Returns the present state if it passes [test], or else the first later one that does.
  ///
  /// Throws `closed` if [changes] ends before that.
  Future<T> when(bool Function(T value) test) async => test(value)
      ? value
      : changes.firstWhere(test,
          orElse: () => throw RookeryException('closed', 'the state has ended'));
}

/// A [Live] value that is computed only if somebody reads it, and once for a burst of changes.
final class Computed<T extends Object> implements Live<T> {
  /// Creates a value from a function that returns an immutable copy of the state.
  Computed(this._compute);

  final T Function() _compute;
  final _changes = StreamController<T>.broadcast();
  T? _value;
  bool _isAnnounced = true;

  @override
  T get value => _value ??= _compute();

  @override
  Stream<T> get changes => _changes.stream;

  /// Says that the state has changed.
  void invalidate() {
    _value = null;
    if (!_isAnnounced || !_changes.hasListener) return;
    _isAnnounced = false;
    scheduleMicrotask(_announce);
  }

  /// Ends [changes] after the last state.
  void close() {
    _announce();
    unawaited(_changes.close());
  }

  void _announce() {
    if (!_isAnnounced && !_changes.isClosed) _changes.add(value);
    _isAnnounced = true;
  }
}

/// Calls its listeners at once, so that all parts of a client see events in the same order.
final class Event<T> {
  final _listeners = <void Function(T)>[];

  /// Adds a listener, and returns a function that removes it.
  void Function() listen(void Function(T) listener) {
    _listeners.add(listener);
    return () => _listeners.remove(listener);
  }

  /// Calls all listeners.
  void emit(T value) {
    for (final listener in [..._listeners]) {
      listener(value);
    }
  }
}
