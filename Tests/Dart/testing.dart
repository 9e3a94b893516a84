// A small test runner, and time that a test controls.
import 'dart:async';
import 'dart:convert';

/// Only a failing test waits this long.
const patience = Duration(seconds: 90);

/// Throws unless both have the same JSON.
void expect(Object? found, Object? wanted, [String what = '']) {
  final (left, right) = (jsonEncode(found), jsonEncode(wanted));
  if (left != right) throw StateError('$what\n  found  $left\n  wanted $right');
}

/// Runs the tests in turn, and throws if one has failed. Any uncaught error fails a test.
///
/// All tests share one zone, because they may share a client. A future's error does not reach
/// a listener in another guarded zone, and counts as uncaught instead.
Future<void> runTests(Map<String, Future<void> Function()> tests) async {
  final failed = <String>{};
  var (name, ended) = ('', Completer<void>());
  final zone = runZonedGuarded(() => Zone.current, (error, stack) {
    print('FAILED: $name: $error\n$stack');
    failed.add(name);
    if (!ended.isCompleted) ended.complete();
  })!;
  for (final MapEntry(:key, value: test) in tests.entries) {
    final own = Completer<void>();
    (name, ended) = (key, own);
    zone.runGuarded(() => unawaited(test().then((_) => own.isCompleted ? null : own.complete())));
    await own.future;
  }
  print('${tests.length - failed.length} passed, ${failed.length} failed');
  if (failed.isNotEmpty) throw StateError('tests have failed');
}

/// Runs code with timers that take no real time.
final class FakeTime {
  final _timers = <_FakeTimer>[];
  final _microtasks = <void Function()>[];

  /// Milliseconds since 1970.
  int now = 1800000000000;

  /// How many timers are waiting.
  int get timerCount => _timers.length;

  /// Runs [test] to its end. Throws its failure, or any uncaught error.
  void run(Future<void> Function() test) {
    Timer create(Duration delay, void Function(Timer) action, {bool repeats = false}) =>
        _FakeTimer(this, delay.inMilliseconds, action, repeats);
    (Object, StackTrace)? failure;
    var isDone = false;
    final specification = ZoneSpecification(
      createTimer: (_, __, zone, delay, action) => create(delay, (_) => zone.runGuarded(action)),
      createPeriodicTimer: (_, __, zone, delay, action) =>
          create(delay, (timer) => zone.runUnaryGuarded(action, timer), repeats: true),
      scheduleMicrotask: (_, __, zone, action) => _microtasks.add(() => zone.runGuarded(action)),
      handleUncaughtError: (_, __, ___, error, stack) => failure ??= (error, stack),
    );
    Zone.current.fork(specification: specification).runGuarded(() {
      unawaited(test().then((_) => isDone = true));
    });
    final end = now + const Duration(hours: 1).inMilliseconds;
    while (failure == null && (!isDone || _microtasks.isNotEmpty)) {
      if (_microtasks.isNotEmpty) {
        _microtasks.removeAt(0)();
      } else if (_timers.isEmpty || now > end) {
        throw StateError('the test waits for ever');
      } else {
        _timers.reduce((first, other) => other.due < first.due ? other : first).fire();
      }
    }
    if (failure case (final error, final stack)) Error.throwWithStackTrace(error, stack);
  }
}

/// Lets time pass. Within [FakeTime.run] that takes no real time.
Future<void> pass(num seconds) => Future.delayed(Duration(milliseconds: (seconds * 1000).round()));

final class _FakeTimer implements Timer {
  _FakeTimer(this._time, this._delay, this._action, this._repeats) : due = _time.now + _delay {
    _time._timers.add(this);
  }

  final FakeTime _time;
  final int _delay;
  final void Function(Timer) _action;
  final bool _repeats;
  int due;

  @override
  int tick = 0;

  @override
  bool get isActive => _time._timers.contains(this);

  @override
  void cancel() => _time._timers.remove(this);

  void fire() {
    if (due > _time.now) _time.now = due;
    tick++;
    _repeats ? due += _delay : cancel();
    _action(this);
  }
}
