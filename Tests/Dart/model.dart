// A cluster in memory, behind a network that drops, repeats and reorders frames.
import 'dart:async';
import 'dart:convert';
import 'dart:math';
import 'dart:typed_data';

import 'package:rookery_client/rookery_client.dart';

/// Beyond 2^53, so that parsing them would round them in JavaScript.
const me = '9007199254740993', other = '9007199254740995', chat = '9007199254740997';

/// One group chat, and one log-in of [me].
final class Model implements Transport {
  Model(this.random, this.now) {
    add({'kind': 'join', 'from': other});
  }

  final Random random;
  final int Function() now;

  /// The entries as they were pushed.
  final log = <Json>[];
  final sockets = <ModelSocket>[];

  /// The frames that have arrived, and the paths of HTTP requests.
  final received = <Json>[], requests = <String>[];

  /// Further fields of the row, and further rows.
  final row = <String, Object?>{}, otherRows = <Json>[];
  final people = <Json>[], others = <String>[], downHosts = <String>{};

  /// How often a frame is dropped, and how often it is repeated or late.
  double faultRate = 0;
  bool isSilent = false, isRevoked = false;

  /// The errors for the next requests that add an entry.
  final refusals = <Json>[];
  int life = 1, read = 0, tokens = 0;

  /// Who the next log-in is for.
  String user = me;

  /// Every download gets all of this, as from a proxy that ignores `Range`.
  Uint8List file = Uint8List(0);

  Iterable<ModelSocket> get open => sockets.where((socket) => !socket.isClosed);
  String get token => 'token$tokens';

  /// The texts of the messages that are not deleted.
  List<Object?> get texts => [
        for (final entry in entries)
          if (entry['kind'] == 'message' && entry['deleted'] == null) entry['text'],
      ];

  List<Json> get entries => [...log.map(present)];

  /// An entry as a page shows it. This shares no code with the library.
  Json present(Json entry) {
    final isMessage = entry['kind'] == 'message';
    if (!isMessage && entry['kind'] != 'edit') return entry;
    final seq = (entry['target'] ?? entry['seq']) as int;
    final changes = log.where((change) => change['target'] == seq);
    final edit = changes.where((change) => change['kind'] == 'edit').lastOrNull;
    final isOn = {
      for (final one in changes.where((c) => c['kind'] == 'react')) one['from']: one['on']
    };
    final users = [me, other].where((user) => isOn[user] == true).toList();
    final replies = log.where((reply) => reply['thread'] == seq && !isGone(reply)).length;
    final shown = {
      ...entry,
      if (isMessage && replies > 0) 'replies': {'count': replies}
    };
    if (isGone(log[seq - 1])) {
      return {...shown, 'deleted': true}
        ..removeWhere((name, _) => {'text', 'expires'}.contains(name));
    }
    return {
      ...shown,
      if (edit != null) 'text': edit['text'],
      if (isMessage && edit != null) 'edited': edit['seq'],
      if (isMessage && users.isNotEmpty)
        'reactions': [
          {'emoji': '👍', 'count': users.length, 'users': users},
        ],
    };
  }

  bool isGone(Json message) =>
      (message['expires'] as int? ?? now() + 1) <= now() ||
      log.any((entry) => entry['kind'] == 'delete' && entry['target'] == message['seq']);

  int get unread => log
      .skip(read)
      .where((e) => e['kind'] == 'message' && e['from'] != me && e['thread'] == null && !isGone(e))
      .length;

  /// Adds an entry, and pushes it. Some are pushed as previews.
  int add(Json fields) {
    final seq = log.length + 1;
    final entry = {'chat': chat, 'seq': seq, 'time': now(), 'digest': '$life-$seq', ...fields};
    log.add(entry);
    final isCut = entry['text'] != null && random.nextDouble() < faultRate;
    push({
      'op': 'entry',
      ...entry,
      if (isCut) ...{'text': 'cut', 'more': true}
    });
    return seq;
  }

  int post(String text, [Json fields = const {}]) =>
      add({'kind': 'message', 'from': other, 'text': text, ...fields});

  void push(Json frame) {
    for (final socket in open.where((socket) => socket.isWelcome)) {
      socket.deliver(frame);
    }
  }

  void cut([int? code]) {
    for (final socket in [...open]) {
      socket.fail(code);
    }
  }

  /// Goes back to the first [count] entries, as a restore does.
  void restore(int count) {
    cut();
    log.length = count;
    read = min(read, count);
    life++;
  }

  static Json error(String code, [String retry = 'no']) => {
        'op': 'error',
        'code': code,
        'retry': retry,
      };

  Json get _row {
    final expiries = entries.map((entry) => entry['expires']).whereType<int>();
    return {
      'chat': chat,
      'kind': 'group',
      'head': log.length,
      'read': read,
      'unread': unread,
      'last': present(log.last),
      if (expiries.isNotEmpty) 'recount': expiries.reduce(min),
      ...row,
    };
  }

  Json? answer(Json frame) => switch (frame['op']) {
        'hello' when isRevoked || frame['token'] != token => error('unauthenticated'),
        'hello' => {'op': 'welcome', 'time': now(), 'heartbeat_ms': 30000, 'others': others},
        'ping' => {'op': 'pong', 'time': now()},
        'typing' || 'signal' || 'mark' => null,
        'sync' => {
            'chats': [_row, ...otherRows],
            'cursor': '$life',
            'done': true,
            'reset': (frame['cursor'] ?? '$life') != '$life',
          },
        'get' => _page(frame),
        'call' => {'body': _call(frame['path'] as String, frame['body'] as Json?)},
        _ => _write(frame),
      };

  Json _call(String path, Json? body) {
    if (body?['read'] case final int seq) {
      read = max(read, min(seq, log.length));
      push({'op': 'chat', 'chat': chat, 'change': 'read', 'read': read, 'unread': unread});
    }
    if (path == '/v1/attachments') return {'attachment': '5'};
    return path == '/v1/chats/$chat' ? _row : {};
  }

  Json _page(Json frame) {
    final (after, before) = (frame['after'] as int?, frame['before'] as int?);
    final thread = frame['thread'];
    final found = log
        .sublist(min(after ?? 0, log.length), before == null ? null : min(before - 1, log.length))
        .where((entry) => thread == null || (entry['thread'] == thread && !isGone(entry)))
        .toList();
    // Long entries end a page early.
    final limit = faultRate > 0 ? 1 + random.nextInt(20) : frame['limit'] as int;
    final page = after != null ? found.take(limit) : found.skip(max(found.length - limit, 0));
    return {
      'entries': [...page.map(present)],
      'head': log.length,
      'people': people
    };
  }

  Json _write(Json frame) {
    if (refusals.isNotEmpty) return refusals.removeAt(0);
    final id = frame['client_id'] as String;
    if (!RegExp(r'^[0-9a-f]{8}-[0-9a-f]{4}-7[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$')
        .hasMatch(id)) {
      return error('invalid_field');
    }
    final age = now() - int.parse(id.substring(0, 13).replaceAll('-', ''), radix: 16);
    if (age < -60000) return {...error('client_id_early'), 'time': now()};
    if (age > 7 * 86400000) return {...error('client_id_expired'), 'time': now()};
    final known = log.where((entry) => entry['client_id'] == id).firstOrNull;
    final fields = {'kind': 'message', 'from': me, 'client_id': id, 'text': frame['text']};
    return {'seq': known?['seq'] ?? add(fields)};
  }

  @override
  Future<TransportAnswer> request(
    String method,
    Uri url, {
    required Map<String, String> headers,
    required Duration timeout,
    Uint8List? body,
  }) async {
    await Future<void>.delayed(const Duration(milliseconds: 5));
    if (downHosts.contains(url.host)) throw RookeryException.offline('down');
    requests.add(url.path);
    if (url.path.startsWith('/v1/attachments/')) {
      if (method == 'GET') return (status: 200, body: file);
      // The disks are always low.
      return (status: 503, body: utf8.encode(jsonEncode(error('overloaded', 'same'))));
    }
    if (url.path == '/v1/sessions') isRevoked = false;
    if (url.path.startsWith('/v1/sessions')) tokens++;
    final login = {'user': user, 'device': '3', 'token': token, 'refresh': 'refresh$tokens'};
    final answer = isRevoked ? error('unauthenticated') : {...login, 'expires': now() + 86400000};
    return (status: isRevoked ? 401 : 200, body: utf8.encode(jsonEncode(answer)));
  }

  @override
  TransportSocket connect(
    Uri url, {
    required void Function(String text) onText,
    required void Function(int? code, Object? error) onClosed,
  }) {
    final socket = ModelSocket(this, url.host, onText, onClosed);
    sockets.add(socket);
    if (downHosts.contains(url.host)) Timer.run(socket.fail);
    return socket;
  }
}

final class ModelSocket implements TransportSocket {
  ModelSocket(this._model, this.host, this.onText, this._onClosed);

  final Model _model;
  final String host;
  final void Function(String text) onText;
  final void Function(int? code, Object? error) _onClosed;
  bool isClosed = false, isWelcome = false, _isCut = false;

  void deliver(Json frame) {
    final text = jsonEncode(frame);
    _carry(() => isClosed ? null : onText(text));
  }

  void fail([int? code]) {
    if (isClosed) return;
    isClosed = _isCut = true;
    _onClosed(code, null);
  }

  @override
  void send(String text) => _carry(() {
        final frame = jsonDecode(text) as Json;
        _model.received.add(frame);
        final answer = _model.answer(frame);
        if (answer == null) return;
        deliver({'op': 'ok', if (frame['id'] != null) 'id': frame['id'], ...answer});
        if (frame['op'] != 'hello') return;
        isWelcome = answer['op'] == 'welcome';
        if (!isWelcome) Timer(const Duration(milliseconds: 10), () => fail(4003));
      });

  @override
  void close() => isClosed = true;

  void _carry(void Function() arrive) {
    bool happens() => _model.faultRate > 0 && _model.random.nextDouble() < _model.faultRate;
    if (_model.isSilent || (happens() && _model.random.nextInt(3) == 0)) return;
    for (var copies = happens() ? 2 : 1; copies > 0; copies--) {
      final delay = happens() ? _model.random.nextInt(1500) : 5;
      Timer(Duration(milliseconds: delay), () => _isCut ? null : arrive());
    }
  }
}
