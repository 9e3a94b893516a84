// Measures a start with 2,000 chats, and the cost of a message in a long chat. Compile it natively.
import 'dart:convert';
import 'dart:io';
import 'dart:math';

import 'package:rookery_client/rookery_client.dart';

import 'model.dart';

int median(Iterable<int> values) => ([...values]..sort())[values.length ~/ 2];

Json message(String chat, int seq) => {
      'chat': chat,
      'seq': seq,
      'ord': seq,
      'time': 1800000000000 + seq,
      'from': other,
      'kind': 'message',
      'client_id': '01a284e9-1c00-7a3b-9f10-0c5e8d2b7a41',
      'text': 'The ferry leaves at 9:10 from pier 3, and I have the tickets for all of us.',
      'digest': '$seq',
    };

Future<void> main() async {
  final folder = await Directory.systemTemp.createTemp();
  final model = Model(Random(1), () => DateTime.now().millisecondsSinceEpoch);
  for (var id = 1; id < 2000; id++) {
    final row = {'chat': '$id', 'kind': 'group', 'title': 'Order $id', 'head': 9, 'read': 9};
    model.otherRows.add({...row, 'active': id * 7919 % 2003, 'last': message('$id', 9)});
  }
  late String login;
  final options = Options(
    urls: [Uri.parse('https://a')],
    store: FolderStore(folder.path),
    transport: model,
    saveLogin: (json) => login = json!,
  );
  final client = await Rookery.logIn(options, name: 'anna', password: 'correct horse');
  await client.chats.changes.firstWhere((rows) => rows.length == 2000);
  final timeline = client.open(chat);
  await timeline.changes.firstWhere((state) => state.isLoaded);
  // Like an app with the list and the chat on its screen.
  client.chats.changes.listen((_) {});
  final costs = <int>[];
  for (var seq = 2; costs.length < 10050; seq++) {
    final frame = jsonEncode({'op': 'entry', ...message(chat, seq)});
    final shown = timeline.changes.firstWhere((state) => state.messages.lastOrNull?.seq == seq);
    final watch = Stopwatch()..start();
    model.open.single.onText(frame);
    await shown;
    costs.add(watch.elapsedMicroseconds);
  }
  await client.close();

  model.downHosts.add('a');
  final starts = <int>[];
  while (starts.length < 5) {
    final watch = Stopwatch()..start();
    final resumed = await Rookery.resume(options, login);
    if (resumed.chats.value.length != 2000) throw StateError('chats are missing');
    starts.add(watch.elapsedMilliseconds);
    await resumed.close();
  }
  await folder.delete(recursive: true);
  final (early, late) = (median(costs.sublist(50, 150)), median(costs.sublist(9950)));
  print('resuming offline with 2,000 chats: ${median(starts)} ms (at most 200)');
  print('the 100th message: $early µs; the 10,000th: $late µs (at most twice as much)');
  if (median(starts) > 200 || late > 2 * early) exitCode = 1;
}
