// The courier's side of an order's chat. It sends a photo, and the location as a signal.
//
// usage: ASSERTION=... dart run example/order.dart URL ORDER PHOTO
//
// The app's server has created the chat with `{"order": ORDER}` as its data, and freezes it after
// the delivery. Each line of the input is a message, or a location such as `@52.52,13.40`.
import 'dart:convert';
import 'dart:io';

import 'package:rookery_client/rookery_client.dart';

Future<void> main(List<String> arguments) async {
  final assertion = Platform.environment['ASSERTION'];
  if (arguments.length != 3 || assertion == null) {
    stderr.writeln('usage: ASSERTION=... dart run example/order.dart URL ORDER PHOTO');
    exit(2);
  }
  final [url, order, photo] = arguments;
  final options = Options(urls: [Uri.parse(url)]);
  final client = await Rookery.logIn(options, assertion: () async => assertion);

  bool isOrder(ChatRow row) => row.data['order'] == order;
  final chat = (await client.chats.when((rows) => rows.any(isOrder))).firstWhere(isOrder).chat;
  _show(client, chat);

  final file = Upload(await File(photo).readAsBytes(), name: 'parcel.jpg', type: 'image/jpeg');
  await client.send(chat, 'I have your parcel', files: [file]);

  final input = stdin.transform(utf8.decoder).transform(const LineSplitter()).listen((line) async {
    final numbers = line.replaceFirst('@', '').split(',').map(double.tryParse).toList();
    if (numbers case [final latitude?, final longitude?] when line.startsWith('@')) {
      client.signal(chat, 'delivery/location', {'latitude': latitude, 'longitude': longitude});
    } else {
      await client.send(chat, line);
    }
  });

  await client.chats.when((_) => client.chats[chat]?.isFrozen ?? true);
  print('This chat is closed.');
  await input.cancel();
  await client.logOut();
}

/// Prints each message once, and marks it as read.
void _show(Rookery client, String chat) {
  var shown = 0;
  client.open(chat).changes.listen((state) {
    for (final message in state.messages.where((message) => message.seq > shown)) {
      final name = client.people[message.from]?.displayName ?? '…';
      print(['$name:', message.text, ...message.files.map((file) => '[${file.name}]')].join(' '));
      shown = message.seq;
    }
    client.chats.markRead(chat, seq: shown);
  });
}
