// One device of the Dart library, for Tests/Libraries. `drivers.py` there describes the commands.
import 'dart:convert';
import 'dart:io';

import 'package:rookery_client/rookery_client.dart';

late Rookery client;
final timelines = <String, Timeline>{};
final problems = <String>[];

Future<void> start(Json command) async {
  final login = File(command['login'] as String);
  final authority = command['authority'] as String?;
  final options = Options(
    urls: [for (final url in command['urls'] as List<Object?>) Uri.parse(url as String)],
    store: FolderStore(command['folder'] as String),
    transport: IoTransport(
      context: authority == null ? null : (SecurityContext()..setTrustedCertificates(authority)),
    ),
    saveLogin: (json) async {
      final draft = await File('${login.path}.new').writeAsString(json ?? '');
      await draft.rename(login.path);
    },
    onError: (error) => problems.add('$error'),
    clock: () => DateTime.now().add(Duration(seconds: command['ahead'] as int? ?? 0)),
  );
  timelines.clear();
  client = switch (command) {
    {'name': final String name, 'password': final String password} => await Rookery.logIn(
        options,
        name: name,
        password: password,
      ),
    _ => await Rookery.resume(options, await login.readAsString()),
  };
}

Timeline timeline(String chat) => timelines[chat] ??= client.open(chat);

List<Json> shown(TimelineState state) => [
      for (final message in state.messages)
        if (!message.isDeleted) {'seq': message.seq, 'text': message.text},
    ];

Json view(String? chat) => {
      'status': switch (client.status.value.phase) {
        Phase.online => 'online',
        Phase.loggedOut => 'logged_out',
        _ => 'offline',
      },
      'rows': {
        for (final row in client.chats.value)
          row.chat: {'unread': row.unread, 'request': row.isRequest, 'declined': row.isDeclined},
      },
      'messages': chat == null ? <Json>[] : shown(timeline(chat).value),
      'unsent': [
        for (final message in client.outbox.value)
          {'text': message.text, 'refusal': message.refusal?.code},
      ],
      'problems': problems,
    };

Future<Json> perform(Json command) async {
  late final chat = command['chat'] as String;
  late final seq = command['seq'] as int;
  switch (command['op']) {
    case 'log_in' || 'resume':
      await start(command);
    case 'send':
      final texts = (command['texts'] as List<Object?>).cast<String>();
      await Future.wait([for (final text in texts) client.send(chat, text)]);
    case 'edit':
      await client.edit(chat, seq, command['text'] as String);
    case 'delete':
      await client.delete(chat, seq);
    case 'mark':
      client.chats.markRead(chat, seq: seq);
    case 'retry':
      await Future.wait(client.outbox.value.map(client.outbox.retry));
    case 'pause':
      client.pause();
    case 'unpause':
      client.unpause();
    case 'view':
      return view(command['chat'] as String?);
    case 'history':
      while (timeline(chat).value.hasOlder) {
        await timeline(chat).loadOlder();
      }
      return {'messages': shown(timeline(chat).value)};
    default:
      throw ArgumentError.value(command['op'], 'op');
  }
  return {};
}

Future<void> main() async {
  await for (final line in stdin.transform(utf8.decoder).transform(const LineSplitter())) {
    try {
      print(jsonEncode(await perform(jsonDecode(line) as Json)));
    } on RookeryException catch (error) {
      print(jsonEncode({'error': '$error'}));
    }
  }
  await client.close();
}
