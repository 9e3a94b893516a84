import 'dart:async';

import 'attachments.dart';
import 'chats.dart';
import 'connection.dart';
import 'context.dart';
import 'exception.dart';
import 'history.dart';
import 'live.dart';
import 'options.dart';
import 'outbox.dart';
import 'people.dart';
import 'push.dart';
import 'receipts.dart';
import 'timeline.dart';
import 'types.dart';
import 'typing.dart';

/// One device of a user.
///
/// It connects in the background, moves to another node when one fails, refreshes its tokens, and
/// sends each message once and in order, also after a restart. Failures are [RookeryException]s.
///
/// ```dart
/// final client = await Rookery.logIn(options, name: 'anna', password: 'correct horse');
/// final ben = await client.people.find('ben');
/// final chat = await client.chats.openDirect(ben!.user);
/// client.open(chat).changes.listen((state) => print(state.messages.lastOrNull?.text));
/// await client.send(chat, 'On my way');
/// ```
final class Rookery {
  Rookery._(this._context) {
    _profiles = Profiles(_context);
    _list = ChatList(_context, _profiles);
    _histories = Histories(_context, _list, _profiles);
    _sender = Sender(_context, _list, attachments);
    typing = Typing(_context, _sending);
    _context.connection.frames.listen(_frames.add);
    _context.account.ended.listen((error) => _context.background(_end(Phase.loggedOut, error)));
  }

  /// Logs in with [name] and [password], or with an [assertion] from the app's server.
  ///
  /// Ask the user for [otp] after a failure with [RookeryException.needsOtp]. [device] is the id
  /// of an earlier log-in's device.
  static Future<Rookery> logIn(
    Options options, {
    String? name,
    String? password,
    String? otp,
    Future<String> Function()? assertion,
    String? device,
  }) async {
    if (assertion == null ? name == null || password == null : (name ?? password) != null) {
      throw ArgumentError('give either name and password, or assertion');
    }
    final context = Context(options, assertion);
    await context.account.logIn({'name': name, 'password': password, 'otp': otp, 'device': device});
    await context.store
        .eraseOthersWith(_endedKey)
        .onError<RookeryException>((e, _) => context.report(e));
    return Rookery._(context)._start();
  }

  /// Continues the [login] that [Options.saveLogin] got last. It needs no network.
  ///
  /// [assertion] replaces a log-in that has expired after 30 days without use.
  static Future<Rookery> resume(
    Options options,
    String login, {
    Future<String> Function()? assertion,
  }) async =>
      Rookery._(Context(options, assertion)..account.restore(login))._start();

  /// Marks the unsent messages that an ended log-in has left, until the user's next client starts.
  static const _endedKey = 'ended';

  final Context _context;
  final _frames = StreamController<Json>.broadcast();
  final _sending = Event<String>();
  late final Profiles _profiles;
  late final ChatList _list;
  late final Histories _histories;
  late final Sender _sender;
  Future<void>? _ending;

  /// The result of [_describeStore] when the log-in ended.
  String? _storeAtEnd;

  /// The list of chats.
  late final Chats chats = Chats(_context, _list);

  /// The profiles of users.
  late final People people = People(_context, _profiles);

  /// What the cluster has not acknowledged.
  late final Outbox outbox = Outbox(_sender);

  /// Who is typing.
  late final Typing typing;

  /// Uploads and downloads.
  late final Attachments attachments = Attachments(_context);

  /// Push notifications.
  late final Push push = Push(_context);

  /// The id of the user.
  String get user => _context.user;

  /// The id of the device.
  String get device => _context.account.device;

  /// The cluster's time.
  DateTime get time => DateTime.fromMillisecondsSinceEpoch(_context.clock.now);

  /// The state of the connection. Ask for a new log-in at [Phase.loggedOut].
  Live<Status> get status => _context.connection.status;

  /// All frames that answer no request, also those that this library does not know.
  Stream<Json> get frames => _frames.stream;

  /// The signals of other devices.
  Stream<Signal> get signals => frames.where((frame) => frame['op'] == 'signal').map(Signal.new);

  /// Whether the app is in use, which postpones notifications. It is true at first.
  bool get isInFront => _context.connection.isInFront;
  set isInFront(bool value) => _context.connection.isInFront = value;

  /// Opens the newest entries of [chat]. Close the timeline after use.
  Timeline open(String chat) => Timeline(_context, _histories, _sender, _checked(chat), null);

  /// Opens the replies to the message at [first]. Close the timeline after use.
  Timeline openThread(String chat, int first) =>
      Timeline(_context, _histories, _sender, _checked(chat), first);

  /// Opens the positions of the other members of [chat]. Close them after use.
  Receipts openReceipts(String chat) => Receipts(_context, _checked(chat));

  /// Queues a message, and completes when it is stored on the device with its [files].
  ///
  /// [type] and [data] are for the app's own content. A refusal appears in [Unsent.refusal].
  Future<Unsent> send(
    String chat,
    String text, {
    List<Upload> files = const [],
    int? replyTo,
    int? thread,
    List<String>? mentions,
    String? type,
    Object? data,
  }) {
    _sending.emit(chat);
    final fields = {'reply_to': replyTo, 'thread': thread, 'mentions': mentions, 'type': type};
    return _queue('send', chat, {...fields, 'text': text, 'data': data}, files);
  }

  /// Queues a new text for the user's message at [seq].
  Future<Unsent> edit(String chat, int seq, String text, {List<String>? mentions, Object? data}) =>
      _queue('edit', chat, {'seq': seq, 'text': text, 'mentions': mentions, 'data': data});

  /// Queues the deletion of the message at [seq].
  Future<Unsent> delete(String chat, int seq) => _queue('delete', chat, {'seq': seq});

  /// Queues a reaction to the message at [seq], or its removal.
  Future<Unsent> react(String chat, int seq, String emoji, {bool on = true}) =>
      _queue('react', chat, {'seq': seq, 'emoji': emoji, 'on': on});

  /// Queues the pinning of the message at [seq], or its end.
  Future<Unsent> pin(String chat, int seq, {bool on = true}) =>
      _queue('pin', chat, {'seq': seq, 'on': on});

  /// Sends [data] to the connected devices of the members, or of those in [to].
  ///
  /// Without a connection it is dropped. A refusal is an `error` in [frames].
  void signal(String chat, String name, Object? data, {List<String>? to}) =>
      _context.connection.session
          ?.notify({'op': 'signal', 'chat': chat, 'name': name, 'data': data, 'to': to}.compact);

  /// Makes any call of the HTTP API, and returns the body of the answer.
  Future<Json> call(String method, String path, [Json? body]) async {
    // Anything else would become a part of the host's name.
    if (!path.startsWith('/')) throw ArgumentError.value(path, 'path', 'must begin with /');
    return _context.call(method, path, body);
  }

  /// Disconnects and saves, for an app that goes to the background. Unsent messages wait.
  void pause() {
    _context.connection.stop(Phase.paused);
    _context.suspending.emit(null);
  }

  /// Connects at once. Also call it after a change of network, to test the connection.
  void unpause() => _context.connection.unpause();

  /// Removes this device from the account, and erases its data with the unsent messages.
  ///
  /// With [locally] it needs no network, but the device stays in the account. If the log-in has
  /// already ended, and a newer one has used the store, nothing is erased.
  Future<void> logOut({bool locally = false}) async {
    try {
      _context.expectRunning();
      if (!locally) await _context.call('DELETE', '/v1/sessions/current');
    } on RookeryException catch (error) {
      // The node may close the socket of the removed device before it answers.
      if (error.code != 'logged_out' && error.code != 'unauthenticated') rethrow;
    }
    await _end(Phase.loggedOut);
    // After `close`, another client may use the store, so this one cannot erase it.
    if (status.value.phase == Phase.closed) throw RookeryException('closed', 'nothing was erased');
    if (await _describeStore() == _storeAtEnd) await _erase((key) => true);
  }

  /// Disconnects for good, and completes when all is saved. Unsent messages stay in the store.
  Future<void> close() => _end(Phase.closed);

  Future<Rookery> _start() async {
    final Context(:store, :clock, :nodes, :connection) = _context;
    final (keys, state) = (await store.keys(), await store.read('state') ?? {});
    if (keys.contains(_endedKey)) await store.remove(_endedKey);
    clock.offset = state.integer('offset');
    nodes.prefer(state.list('nodes'));
    _context.limits = state.object('limits') ?? {};
    final saver = Saver(
      _context,
      'state',
      () => {'offset': clock.offset, 'nodes': nodes.all, 'limits': _context.limits},
    );
    connection.began.listen((welcome) {
      _context.limits = welcome.object('limits') ?? {};
      saver.schedule();
    });
    await Future.wait([_profiles.restore(), _list.restore(), _sender.restore(keys)]);
    _histories.restore(keys);
    connection.unpause();
    return this;
  }

  /// An id becomes a part of a key in the store, and so of a file's name.
  String _checked(String chat) {
    _context.expectRunning();
    if (RegExp(r'^\d{1,20}$').hasMatch(chat)) return chat;
    throw ArgumentError.value(chat, 'chat', 'must be the id of a chat');
  }

  Future<Unsent> _queue(String op, String chat, Json fields, [List<Upload> files = const []]) =>
      Future.sync(() => _sender.add({'op': op, 'chat': _checked(chat), ...fields}, files));

  Future<void> _end(Phase phase, [RookeryException? error]) =>
      _ending ??= Future.sync(() => _stop(phase, error));

  Future<void> _stop(Phase phase, RookeryException? error) async {
    _context.connection.stop(phase, error);
    _context.suspending.emit(null);
    _context.ended.emit(null);
    _context.connection.status.close();
    unawaited(_frames.close());
    await _context.account.close();
    if (phase == Phase.loggedOut) await _forgetLogIn();
    await _context.store.idle;
  }

  /// A refused token must not cost what the user has written, so the unsent messages stay.
  Future<void> _forgetLogIn() async {
    final store = _context.store;
    await Future.wait([
      _erase((key) => !Sender.owns(key)),
      Future.sync(() => _context.options.saveLogin?.call(null)),
    ]);
    if ((await store.keys()).isNotEmpty) {
      // A full disk must not keep `logOut` from erasing.
      _context.background(store.write(_endedKey, {'login': _context.account.id}));
    }
    _storeAtEnd = await _describeStore();
  }

  /// Changes when another client uses the store. The keys alone can repeat.
  Future<String> _describeStore() async =>
      '${(await _context.store.keys())..sort()} ${await _context.store.read(_endedKey)}';

  Future<void> _erase(bool Function(String key) isErased) async {
    final store = _context.store;
    await Future.wait((await store.keys()).where(isErased).map(store.remove));
  }
}
