import '../transport.dart';
import 'io_transport.dart';

export 'folder_store.dart';
export 'io_transport.dart';

/// The transport that trusts the system's authorities.
Transport defaultTransport() => const IoTransport();
