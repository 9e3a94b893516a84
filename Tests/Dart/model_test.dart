// The library against a model of the cluster. It imports no dart:io, so it also runs as JavaScript.
import 'dart:async';
import 'dart:math';
import 'dart:typed_data';

import 'package:rookery_client/rookery_client.dart';

import 'model.dart';
import 'testing.dart';

const runs = int.fromEnvironment('runs', defaultValue: 1000);

/// A store that can be full.
final class Disk implements Store {
  final values = <String, String>{};
  bool isFull = false;

  @override
  Future<List<String>> keys() async => [...values.keys];
  @override
  Future<String?> read(String key) async => values[key];
  @override
  Future<void> remove(String key) async => values.remove(key);
  @override
  Future<void> write(String key, String value) async {
    await pass(0.002);
    values[key] = isFull ? throw Exception('the disk is full') : value;
  }
}

/// A device and its cluster.
final class Scene {
  Scene(this.time, int seed) : random = Random(seed);

  final FakeTime time;
  final Random random;
  final disk = Disk();
  final errors = <Object>[];
  late final model = Model(random, () => time.now);
  late Rookery client;
  late Timeline timeline;
  String? login;
  Future<void> Function() beforeSaving = () async {};
  int ahead = 0;

  late final options = Options(
    urls: [Uri.parse('https://a'), Uri.parse('https://b')],
    store: disk,
    transport: model,
    saveLogin: (json) => beforeSaving().then((_) => login = json),
    onError: errors.add,
    clock: () => DateTime.fromMillisecondsSinceEpoch(time.now + ahead),
    random: random,
  );

  Phase get phase => client.status.value.phase;
  List<String> get texts => [...timeline.value.messages.map((message) => message.text)];
  List<String?> get refusals => [...client.outbox.value.map((one) => one.refusal?.code)];
  String get stored => disk.values.values.join();

  /// Takes the codes of the reported errors.
  List<String> takeErrors() {
    final codes = [...errors.map((error) => error is RookeryException ? error.code : '$error')];
    errors.clear();
    return codes;
  }

  Future<void> logIn() async {
    client = await Rookery.logIn(options, name: 'anna', password: 'correct horse');
    timeline = client.open(chat);
    await pass(2);
  }

  Future<void> restart([void Function()? meanwhile]) async {
    await client.close();
    meanwhile?.call();
    client = await Rookery.resume(options, login!);
    timeline = client.open(chat);
  }

  /// Ends the log-in from outside, while [text] is unsent.
  Future<void> revokeWithUnsent(String text) async {
    goOffline();
    await client.send(chat, text);
    model.isRevoked = true;
    await goOnline();
    expect([phase.name, stored.contains(text)], ['loggedOut', true]);
  }

  void goOffline() => model
    ..downHosts.addAll(['a', 'b'])
    ..cut();

  Future<void> goOnline() {
    model.downHosts.clear();
    return pass(15);
  }
}

/// Each scene must report no error, and leave neither a socket nor a timer.
Future<void> Function() scene(Future<void> Function(Scene s) test, [int seed = 0]) => () async {
      final s = Scene(FakeTime(), seed);
      s.time.run(() async {
        await s.logIn();
        await test(s);
        await s.client.close();
        await pass(11);
        expect([s.takeErrors(), s.model.open.length, s.time.timerCount], [<String>[], 0, 0],
            'the end');
      });
    };

Future<String> codeOf(Future<Object?> work) =>
    work.then((_) => 'none').onError<RookeryException>((error, _) => error.code);

List<Object?> summary(Iterable<Entry> messages) => [
      for (final one in messages.where((entry) => entry.isMessage))
        [one.seq, one.text, one.isDeleted, one.replyCount, ...one.reactions.map((r) => r.users)],
    ];

Future<void> chaos(Scene s) async {
  final Scene(:model, :random) = s;
  final first = model.post('first');
  var thread = s.client.openThread(chat, first);
  final sent = <String>[];
  model.faultRate = [0.02, 0.1, 0.3][random.nextInt(3)];
  for (var step = 0; step < 70; step++) {
    final live = model.log.where((entry) => entry['kind'] == 'message' && !model.isGone(entry));
    final target = live.isEmpty ? null : live.elementAt(random.nextInt(live.length));
    final change = {'from': other, 'target': target?['seq']};
    switch (random.nextInt(20)) {
      case 0 || 1 || 2:
        sent.add('own $step');
        await s.client.send(chat, sent.last);
      case 3 || 4 when target != null && target['from'] == other:
        model.add({...change, 'kind': 'edit', 'text': 'edit $step'});
      case 5 when target != null:
        model.add({...change, 'kind': 'delete'});
      case 6 || 7 when target != null:
        final from = random.nextBool() ? me : other;
        final isOn = Entry(model.present(target)).reactions.any((one) => one.users.contains(from));
        model.add({...change, 'kind': 'react', 'from': from, 'emoji': '👍', 'on': !isOn});
      case 8 || 9:
        model.post('reply $step', {'thread': first});
      case 10:
        model.post('brief $step', {'expires': s.time.now + random.nextInt(20000)});
      case 11:
        model.cut();
      case 12:
        unawaited(codeOf((random.nextBool() ? thread : s.timeline).loadOlder()));
      case 13:
        random.nextInt(4) == 0 ? s.client.pause() : s.client.unpause();
      case 14 when random.nextBool():
        await s.restart();
        thread = s.client.openThread(chat, first);
      case 15:
        s.client.chats.markRead(chat);
      case 16:
        model.add({'kind': 'poll', 'from': other});
      default:
        model.post('other $step');
    }
    await pass([0, 0.01, 0.3, 2][random.nextInt(4)]);
  }
  model.faultRate = 0;
  s.client.unpause();
  await pass(2);
  // A node sends this for the pushes that it has dropped.
  model.push({'op': 'gap', 'chat': chat, 'head': model.log.length});
  await pass(150);
  for (final timeline in [s.timeline, thread]) {
    while (timeline.value.hasOlder) {
      await timeline.loadOlder();
    }
  }
  final entries = model.entries.map(Entry.new);
  expect(summary(s.timeline.value.messages), summary(entries), 'the timeline');
  final replies = entries.where((entry) => entry.thread == first && !entry.isDeleted);
  expect(summary(thread.value.messages), summary(replies), 'the thread');
  final own = model.log.where((entry) => entry['kind'] == 'message' && entry['from'] == me);
  expect([...own.map((entry) => entry['text'])], sent, 'the own messages');
  expect([s.client.outbox.value, s.timeline.value.unsent], [<Json>[], <Json>[]], 'unsent');
  final row = s.client.chats[chat]!;
  expect([row.head, row.read, row.unread], [model.log.length, model.read, model.unread], 'the row');
}

Future<void> main() => runTests({
      'frames are dropped, repeated and reordered in $runs runs': () async {
        for (var seed = 1; seed <= runs; seed++) {
          await scene(chaos, seed)().onError<Object>((error, stack) {
            Error.throwWithStackTrace(StateError('seed $seed: $error'), stack);
          });
        }
      },
      // The runs above end with a `gap`, whose fresh row would hide a wrong count.
      'pushes alone keep the counts of a row': scene((s) async {
        final first = s.model.post('first');
        await pass(1);
        var mentions = 0;
        for (var step = 0; step < 300; step++) {
          final change = {'from': other, 'target': first};
          switch (s.random.nextInt(8)) {
            case 0:
              await s.client.send(chat, 'own');
            case 1:
              s.model.post('reply', {'thread': first});
            case 2:
              s.model.add({...change, 'kind': 'edit', 'text': 'edit $step'});
            case 3:
              s.client.chats.markRead(chat);
              mentions = 0;
            case 4:
              final user = s.random.nextBool() ? me : other;
              s.model.post('mention', {
                'mentions': [user]
              });
              if (user == me) mentions++;
            default:
              s.model.post('other');
          }
          await pass(1);
          final row = s.client.chats[chat]!;
          expect([row.unread, row.mentions], [s.model.unread, mentions], 'step $step');
        }
        expect(s.model.received.any((frame) => frame['path'] == '/v1/chats/$chat'), false);
      }),
      'reconnecting never gives up': scene((s) async {
        s.goOffline();
        await pass(1800);
        expect([s.phase.name, s.client.status.value.error?.code], ['connecting', 'offline']);
        await s.goOnline();
        expect(s.phase.name, 'online');
      }),
      'pause says so, and stops connecting': scene((s) async {
        s.client.pause();
        await pass(600);
        expect(s.model.received.last['front'], false);
        expect([s.model.sockets.length, s.model.open.length], [1, 0]);
        s.client.unpause();
        await pass(0.05);
        expect(s.phase.name, 'online');
      }),
      'pauses in any order end in the state of the last one': scene((s) async {
        for (var round = 0; round < 200; round++) {
          var isPaused = false;
          for (var call = 0; call < 5; call++) {
            (isPaused = s.random.nextBool()) ? s.client.pause() : s.client.unpause();
            if (s.random.nextBool()) await pass(s.random.nextInt(15) / 1000);
          }
          await pass(1);
          expect([s.phase.name, s.model.open.length], isPaused ? ['paused', 0] : ['online', 1]);
        }
      }),
      'a dead line is found by a ping, and silent handshakes are closed': scene((s) async {
        s.model.isSilent = true;
        await pass(41);
        expect([s.phase.name, s.model.sockets.first.isClosed], ['connecting', true]);
        await pass(120);
        expect(s.model.open.length <= 1, true);
      }),
      'goaway is only advice': scene((s) async {
        final goaway = {'op': 'goaway', 'reason': 'ring', 'after_ms': 500, 'url': 'https://c'};
        s.model
          ..downHosts.add('c')
          ..push(goaway);
        await pass(30);
        expect([...s.model.open.map((socket) => socket.host)], ['a']);
        s.model
          ..downHosts.clear()
          ..push(goaway);
        await pass(1);
        expect([...s.model.open.map((socket) => socket.host)], ['c']);
      }),
      'a token never follows the cluster to plain text': scene((s) async {
        s.model
          ..others.add('http://plain')
          ..cut();
        await pass(5);
        s.model.push({'op': 'goaway', 'url': 'http://plain'});
        await pass(5);
        s.goOffline();
        await pass(60);
        expect([...s.model.sockets.where((socket) => socket.host == 'plain')].length, 0);
      }),
      'a node that refuses plain text gets no password': scene((s) async {
        s.model
          ..isRevoked = true
          ..requests.clear();
        final options =
            Options(urls: [Uri.parse('http://a')], transport: s.model, random: s.random);
        expect(await codeOf(Rookery.logIn(options, name: 'anna', password: 'secret')), 'offline');
        expect(s.model.requests, ['/v1/logins']);
      }),
      'a new token is used only after it is saved, and is not in the store': scene((s) async {
        final saved = Completer<void>();
        s.beforeSaving = () => saved.future;
        s.model
          ..tokens += 1
          ..cut();
        await pass(60);
        expect(s.model.received.any((frame) => frame['token'] == s.model.token), false);
        expect(s.model.requests, ['/v1/sessions', '/v1/sessions/refresh']);
        saved.complete();
        await pass(2);
        expect([s.phase.name, s.stored.contains(RegExp('token|refresh'))], ['online', false]);
      }),
      'failures of the app and of the disk are reported, and end nothing': scene((s) async {
        s.beforeSaving = () => throw 'locked'; // ignore: only_throw_errors
        s.model
          ..tokens += 1
          ..cut();
        await pass(3);
        s.beforeSaving = () async {};
        await pass(15);
        expect([s.phase.name, s.takeErrors().first], ['online', 'locked']);
        s.disk.isFull = true;
        s.model.post('kept in memory');
        expect(await codeOf(s.client.send(chat, 'not stored')), 'store');
        await pass(5);
        expect([s.texts, s.model.texts], List.filled(2, ['kept in memory']));
        expect([...s.takeErrors().toSet()], ['store']);
        s.disk.isFull = false;
      }),
      'a clock that is years ahead or behind sends each message once': scene((s) async {
        for (final years in [3, -3]) {
          s.goOffline();
          s.ahead += years * 365 * 86400000;
          await s.client.send(chat, '$years');
          await s.goOnline();
        }
        expect(s.model.texts, ['3', '-3']);
      }),
      'a message with an expired id is looked for before it is sent again': scene((s) async {
        s.goOffline();
        final arrived = await s.client.send(chat, 'arrived');
        await s.client.send(chat, 'lost');
        s.model
          ..post('arrived', {'from': me, 'client_id': arrived.clientId})
          ..refusals.addAll(List.filled(2, Model.error('client_id_expired')));
        await s.goOnline();
        expect([
          s.model.texts,
          s.refusals
        ], [
          ['arrived', 'lost'],
          <String>[]
        ]);
      }),
      'a refused message waits for retry or discard, and holds up no other': scene((s) async {
        s.model.refusals.addAll([
          Model.error('new_and_temporary', 'same'),
          {...Model.error('not_allowed'), 'reason': 'No links'},
          Model.error('new_and_final'),
        ]);
        await Future.wait([
          for (final text in ['a', 'b', 'c']) s.client.send(chat, text)
        ]);
        await pass(5);
        await s.restart();
        expect([
          s.model.texts,
          s.refusals
        ], [
          ['c'],
          ['not_allowed', 'new_and_final']
        ]);
        final [first, second] = s.timeline.value.unsent;
        expect(first.refusal?.reason, 'No links');
        await s.client.outbox.retry(first);
        await s.client.outbox.discard(second);
        await pass(5);
        expect([
          s.texts,
          s.refusals
        ], [
          ['c', 'a'],
          <String>[]
        ]);
        expect(await codeOf(s.client.send(chat, 'x' * 2000000)), 'too_large');
      }),
      'a file that low disks refuse holds up no text': scene((s) async {
        await s.client.send(chat, 'photo', files: [Upload(Uint8List(1), name: 'door.jpg')]);
        await s.client.send(chat, 'text');
        await pass(60);
        expect(s.model.texts, ['text']);
        expect(s.refusals, ['overloaded']);
        expect(s.model.received.where((frame) => frame['path'] == '/v1/attachments').length, 1);
      }),
      'a message is shown at every moment from its sending on, and once': scene((s) async {
        final counts = <int>{};
        s.timeline.changes
            .listen((state) => counts.add(state.messages.length + state.unsent.length));
        await s.client.send(chat, 'one');
        await pass(1);
        expect([
          [...counts],
          s.texts
        ], [
          [1],
          ['one']
        ]);
      }),
      'unknown and malformed frames are passed over': scene((s) async {
        final ops = <Object?>[];
        s.client.frames.listen((frame) => ops.add(frame['op']));
        s.model
          ..push({'op': 'new', 'id': 2})
          ..push({'op': 'entry', 'chat': 7})
          ..add({'kind': 'poll', 'from': other, 'question': '?'})
          ..post('later', {'colour': 'red'});
        await pass(1);
        expect([
          ops.first,
          s.takeErrors(),
          s.model.sockets.length
        ], [
          'new',
          ['malformed'],
          1
        ]);
        expect(
            [...s.timeline.value.entries.map((entry) => entry.kind)], ['join', 'poll', 'message']);
        expect(s.timeline.value.messages.single.json['colour'], 'red');
      }),
      'a damaged value is reported, and costs no other unsent message': scene((s) async {
        s.model.post('old');
        await pass(1);
        s.goOffline();
        await s.client.send(chat, 'damaged');
        await s.client.send(chat, 'whole');
        await s.restart(() {
          s.disk.values
              .updateAll((key, value) => key.endsWith('-2') ? value : value.replaceAll('a', 'b'));
        });
        await s.client.send(chat, 'new');
        await s.goOnline();
        expect([
          s.texts,
          [...s.takeErrors().toSet()]
        ], [
          ['old', 'whole', 'new'],
          ['store']
        ]);
        expect(s.stored.contains('dbmbged'), true);
      }),
      'an ended log-in keeps only the outbox, which the next one sends': scene((s) async {
        s.model.post('private');
        await pass(2);
        s.goOffline();
        await s.client.send(chat, 'written');
        s.model.isRevoked = true;
        await s.goOnline();
        expect([s.phase.name, s.login], ['loggedOut', null]);
        expect([...s.disk.values.keys], ['rookery-$me-unsent-1', 'rookery-$me-ended']);
        expect(await codeOf(s.client.send(chat, 'late')), 'logged_out');
        await s.logIn();
        expect(s.texts, ['private', 'written']);
      }),
      'after a restore, the messages of the old log-in wait for the user': scene((s) async {
        s.model.post('lost');
        await pass(2);
        s.goOffline();
        await s.client.send(chat, 'written');
        s.model
          ..restore(1)
          ..isRevoked = true;
        await s.goOnline();
        await s.logIn();
        expect([
          s.texts,
          s.refusals
        ], [
          <String>[],
          ['version_conflict']
        ]);
        await s.client.outbox.retry(s.client.outbox.value.single);
        await pass(2);
        expect(s.texts, ['written']);
      }),
      'entries whose numbers were used again are replaced': scene((s) async {
        s.model.post('lost');
        await pass(2);
        s.model
          ..restore(1)
          ..post('new')
          ..post('newer');
        await pass(5);
        expect([
          s.texts,
          s.stored.contains('lost')
        ], [
          ['new', 'newer'],
          false
        ]);
      }),
      'logging out erases the outbox too': scene((s) async {
        s.goOffline();
        await s.client.send(chat, 'written');
        expect(await codeOf(s.client.logOut()), 'offline');
        await s.client.logOut(locally: true);
        await pass(5);
        expect([s.phase.name, s.login, s.disk.values], ['loggedOut', null, <String, String>{}]);
      }),
      "another user's log-in erases the unsent messages of an ended one": scene((s) async {
        await s.revokeWithUnsent('written');
        s.model.user = other;
        await s.logIn();
        expect([...s.disk.values.keys.where((key) => key.contains(me))], <String>[]);
      }),
      "another user's log-in keeps the messages of one that goes on": scene((s) async {
        await s.revokeWithUnsent('written');
        await s.logIn();
        s.goOffline();
        await s.client.send(chat, 'newer');
        await s.client.close();
        await s.goOnline();
        s.model.user = other;
        await s.logIn();
        expect(s.stored.contains('newer'), true);
      }),
      'logging out an ended client erases its own messages': scene((s) async {
        await s.revokeWithUnsent('written');
        await s.client.logOut(locally: true);
        expect(s.disk.values, <String, String>{});
      }),
      'logging out an ended client erases nothing of a newer log-in': scene((s) async {
        await s.revokeWithUnsent('written');
        final ended = s.client;
        await s.logIn();
        s.goOffline();
        await s.client.send(chat, 'newer');
        await ended.logOut(locally: true);
        expect([s.stored.contains('newer'), s.login != null], [true, true]);
        // Now the store has the same keys as when the first client ended.
        await s.client.outbox.discard(s.client.outbox.value.single);
        await s.restart();
        await s.revokeWithUnsent('newest');
        await ended.logOut();
        expect(s.stored.contains('newest'), true);
      }),
      'a closed client cannot log out its successor': scene((s) async {
        final closed = s.client;
        await s.restart();
        expect([await codeOf(closed.logOut(locally: true)), s.login != null], ['closed', true]);
      }),
      'a log-out fails if the client closes before it has erased': scene((s) async {
        s.model.cut();
        await pass(0.02);
        final code = codeOf(s.client.logOut());
        await s.client.close();
        expect([await code, s.model.requests.last], ['closed', '/v1/sessions/current']);
      }),
      'a download ends behind a proxy that ignores ranges': scene((s) async {
        for (final size in [1, 262143, 262144, 262145]) {
          s.model.file = Uint8List(size);
          final download = s.client.attachments.download('5');
          expect((await download.timeout(const Duration(seconds: 1))).length, size);
        }
      }),
      'deleted, replaced and cleared texts leave the store, also of a closed chat':
          scene((s) async {
        s.timeline.close();
        final seqs = [
          for (final text in ['cleared', 'replaced', 'erased']) s.model.post(text)
        ];
        await pass(2);
        expect(s.stored.contains('replaced'), true);
        s.model
          ..add({'kind': 'edit', 'from': other, 'target': seqs[1], 'text': 'present'})
          ..add({'kind': 'delete', 'from': other, 'target': seqs[2]})
          ..row['hidden_through'] = seqs[0]
          ..push({'op': 'chat', 'chat': chat, 'change': 'settings', 'hidden_through': seqs[0]});
        await pass(2);
        expect(s.stored.contains(RegExp('cleared|replaced|erased')), false);
        s.goOffline();
        await s.restart();
        await pass(0.1);
        expect(s.texts, ['present', '']);
      }),
      'a message ends typing, with or without a frame': scene((s) async {
        final typing = {'op': 'typing', 'chat': chat, 'user': other, 'on': true};
        for (final end in <void Function()>[
          () => s.model.post('done'),
          () => s.model.push({...typing, 'on': false}),
        ]) {
          s.model.push(typing);
          await pass(1);
          expect([...s.client.typing.value[chat]!], [other]);
          end();
          await pass(0.1);
          expect(s.client.typing.value.length, 0);
        }
        s.client.typing
          ..start(chat)
          ..start(chat);
        await pass(1);
        await s.client.send(chat, 'sent');
        s.client.typing
          ..stop(chat)
          ..start(chat)
          ..stop(chat);
        s.model.push(typing);
        await pass(7);
        final frames = s.model.received.where((frame) => frame['op'] == 'typing');
        expect([
          [...frames.map((frame) => frame['on'])],
          s.client.typing.value.length
        ], [
          [true, true, false],
          0
        ]);
      }),
      'a message that may overtake its typing ends it with a frame': scene((s) async {
        await pass(1);
        s.client.typing.start(chat);
        await s.client.send(chat, 'sent');
        await pass(1);
        final frames = s.model.received.where((frame) => frame['op'] == 'typing');
        expect([...frames.map((frame) => frame['on'])], [true, false]);
      }),
      'pages name former members, and rows say that a chat is frozen': scene((s) async {
        s.model
          ..people.add({'user': other, 'name': '~9', 'display_name': 'Carl'})
          ..row['frozen'] = true
          ..cut();
        await pass(3);
        s.goOffline();
        await s.restart();
        expect(
            [s.client.people[other]?.displayName, s.client.chats[chat]?.isFrozen], ['Carl', true]);
      }),
      'the list stays in order while chats move, come and go': scene((s) async {
        for (var id = 1; id <= 60; id++) {
          s.model.otherRows
              .add({'chat': '$id', 'head': 1, 'active': id % 7, 'pinned': id % 9 == 0});
        }
        s.model.cut();
        await pass(3);
        for (var step = 1; step <= 200; step++) {
          final row = s.client.chats.value.where((row) => row.chat != chat).elementAt(step % 40);
          final entry = {
            'op': 'entry',
            'kind': 'message',
            'seq': row.head + 1,
            'from': me,
            'time': step
          };
          s.model.push({
            'chat': row.chat,
            ...step % 20 == 0 ? {'op': 'chat', 'change': 'removed'} : entry
          });
          await pass(0.01);
          final ranks = [
            for (final row in s.client.chats.value)
              (row.isPinned ? 1000 : 0) + (row.json['active'] as int? ?? 0)
          ];
          expect([
            ranks.length,
            ranks
          ], [
            61 - step ~/ 20,
            [...ranks]..sort((a, b) => b - a)
          ]);
        }
      }),
      'a message that a page has brought before its push can be marked': scene((s) async {
        s.model.open.single.isWelcome = false;
        final seq = s.model.post('news');
        final second = s.client.open(chat);
        await second.when((state) => state.messages.isNotEmpty);
        s.client.chats.markRead(chat, seq: seq);
        s.model.open.single.isWelcome = true;
        s.model.push({'op': 'entry', ...s.model.log.last});
        await pass(1);
        expect([s.client.chats[chat]?.unread, s.model.read], [0, seq]);
      }),
      'a delivery is a frame, which the next session repeats as a call': scene((s) async {
        await pass(1);
        s.model.received.clear();
        final seq = s.model.post('news');
        await pass(1);
        s.goOffline();
        await pass(1);
        await s.goOnline();
        await pass(1);
        final marks = [
          for (final frame in s.model.received)
            if (frame['op'] == 'mark')
              ['frame', frame['delivered']]
            else if (frame['path'] == '/v1/chats/$chat/marks')
              ['call', (frame['body'] as Json)['delivered']],
        ];
        expect(marks, [
          ['frame', seq],
          ['call', seq]
        ]);
      }),
      'a mark that was made offline arrives after a restart': scene((s) async {
        final seq = s.model.post('news');
        await pass(1);
        s.goOffline();
        s.client.chats.markRead(chat);
        await s.restart();
        expect([s.client.chats[chat]?.unread, s.model.read], [0, 0]);
        await s.goOnline();
        expect(s.model.read, seq);
      }),
    });
