// The calls that no scenario makes, against the real node whose address is the argument.
import 'dart:convert';
import 'dart:typed_data';

import 'package:rookery_client/rookery_client.dart';

import 'testing.dart';

Future<String> codeOf(Future<Object?> work) =>
    work.then((_) => 'none').onError<RookeryException>((error, _) => error.code);

Future<void> main(List<String> arguments) async {
  final options = Options(urls: [Uri.parse(arguments.single)]);
  Future<Rookery> register(String name) async {
    await options.transport.request(
      'POST',
      options.urls.single.resolve('/v1/users'),
      headers: {},
      timeout: patience,
      body: utf8.encode(jsonEncode({'name': name, 'password': 'correct horse'})),
    );
    return Rookery.logIn(options, name: name, password: 'correct horse');
  }

  late final Rookery anna, ben;
  late final String chat;
  final tests = <String, Future<void> Function()>{
    // The clients must begin in the zone of the tests.
    'two users log in, and one creates a group': () async {
      anna = await register('anna');
      ben = await register('ben');
      chat = await anna.chats.createGroup([], title: 'Walk');
    },
    'a wrong password is refused': () async {
      expect(
          await codeOf(Rookery.logIn(options, name: 'anna', password: 'no')), 'wrong_credentials');
    },
    'a member is added, and accepts': () async {
      await anna.chats.setMember(chat, (await anna.people.find('ben'))!.user);
      await ben.chats.when((rows) => rows.any((row) => row.isRequest));
      await ben.chats.accept(chat);
      expect([ben.chats[chat]?.isRequest, ben.chats[chat]?.title], [false, 'Walk']);
      expect(await ben.chats.members(chat), {anna.user: 'owner', ben.user: 'member'});
    },
    'typing, a thread, a reaction, a pin and receipts arrive': () async {
      final (timeline, receipts) = (ben.open(chat), anna.openReceipts(chat));
      await anna.status.when((status) => status.phase == Phase.online);
      anna.typing.start(chat);
      await ben.typing.when((chats) => chats[chat]?.single == anna.user);
      await anna.send(chat, 'Which pier?', mentions: [ben.user]);
      final first = (await timeline.when((state) => state.messages.isNotEmpty)).messages.single.seq;
      // A page can bring the message before its push does.
      await ben.typing.when((chats) => chats.isEmpty);
      await ben.chats.when((rows) => rows.single.mentions == 1);
      await anna.send(chat, 'Or the ferry?', thread: first);
      await anna.pin(chat, first);
      await anna.react(chat, first, '👍');
      final state = await timeline.when((state) => state.messages.first.reactions.isNotEmpty);
      expect(state.messages.first.replyCount, 1);
      final thread = await ben.openThread(chat, first).when((state) => state.isLoaded);
      expect(thread.messages.single.text, 'Or the ferry?');
      await ben.chats.when((rows) => rows.single.unread == 2);
      ben.chats.markRead(chat, threads: false);
      await receipts.when((all) => (all[ben.user]?.read ?? 0) > first);
      await ben.chats.when((rows) => rows.single.unread == 1);
      ben.chats.markRead(chat, thread: first);
      await ben.chats.when((rows) => rows.single.unread == 0);
    },
    'files of any size come back': () async {
      for (final size in [1, 262143, 262144, 262145, 524287, 600000]) {
        final bytes = Uint8List.fromList([for (var i = 0; i < size; i++) i % 251]);
        final id = await anna.attachments.upload(Upload(bytes, name: 'map'));
        expect(base64.encode(await anna.attachments.download(id)) == base64.encode(bytes), true,
            '$size');
        expect(await codeOf(ben.attachments.download(id)), 'not_found');
      }
    },
    'a push token is registered and removed, also while paused': () async {
      Future<bool> hasPush() async =>
          '${await anna.call('GET', '/v1/devices')}'.contains('push: true');
      await anna.push.register('own', 'abc');
      expect(await hasPush(), true);
      anna.pause();
      await anna.push.unregister();
      expect(await hasPush(), false);
      anna.unpause();
    },
    'a chat is pinned, and left': () async {
      final timeline = ben.open(chat);
      await ben.chats.changeSettings(chat, {'pinned': true});
      expect(ben.chats[chat]?.isPinned, true);
      await ben.chats.removeMember(chat, ben.user);
      await timeline.when((state) => state.isRemoved && state.messages.isEmpty);
      await ben.chats.when((rows) => rows.isEmpty);
    },
    'logging out ends the client': () async {
      await Future.wait([anna.logOut(), ben.logOut()]);
      expect(await codeOf(anna.call('GET', '/v1/users/me')), 'logged_out');
      expect(await codeOf(anna.chats.when((rows) => false)), 'closed');
    },
  };
  await runTests(tests.map((name, test) => MapEntry(name, () => test().timeout(patience))));
}
