/// A client of the Rookery messenger back end. Start reading at [Rookery].
///
/// Every node serves the guide at `/docs/dart`.
library;

import 'src/client.dart';

export 'src/attachments.dart' show Attachments;
export 'src/chats.dart' show Chats;
export 'src/client.dart' show Rookery;
export 'src/connection.dart' show Phase, Status;
export 'src/exception.dart' show RookeryException;
export 'src/live.dart' show Live, LiveWaiting;
export 'src/options.dart' show Options;
export 'src/outbox.dart' show Outbox;
export 'src/people.dart' show People;
export 'src/platform/io.dart' if (dart.library.js_interop) 'src/platform/web.dart'
    hide defaultTransport;
export 'src/push.dart' show Push;
export 'src/receipts.dart' show Receipts;
export 'src/store.dart' show MemoryStore, Store;
export 'src/timeline.dart' show Timeline, TimelineState;
export 'src/transport.dart';
export 'src/types.dart' hide JsonFields;
export 'src/typing.dart' show Typing;
